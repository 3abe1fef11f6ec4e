/** The track record of a replayed recording, by the matching of the live one. */
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { explainMiss, triggerReachM } from '../../../core/track-record/explain-miss.ts';
import { countEntries, judge, originMs, type Catalogue } from '../../../core/track-record/judge.ts';
import { pWaveArrivalMs, type RaisedAlert } from '../../../core/track-record/match-alerts.ts';
import { toIsoTime } from '../../../core/track-record/place-result.ts';
import type { SeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { recordEndUs } from '../../../platform/seismic-files/record-header.ts';
import { channelsOf } from '../../../platform/seismic-files/select-sensor.ts';
import type { BacktestTransition } from './describe-transition.ts';
import { asPublished, groupVersions, type NamedPlace } from './summarise-earthquakes.ts';

type CatalogueFile = Pick<Catalogue, 'source' | 'events' | 'unusable'>;

/** An alert's id is its index among the backtest's earthquakes. */
export function gradeRecording(
  { stations, fromUs, toUs }: Pick<SeismicRecording, 'stations' | 'fromUs' | 'toUs'>,
  transitions: readonly BacktestTransition[],
  rule: QuorumRule | undefined,
  catalogue: CatalogueFile,
  places: readonly NamedPlace[],
) {
  const alerts = groupVersions(transitions).flatMap((versions, index): RaisedAlert | [] => {
    const published = asPublished(versions);
    const last = published.findLast(({ origin, shaking }) => origin ?? shaking) ?? published[0];
    if (last === undefined) return [];
    const [raisedMs, publishedMs] = [Date.parse(versions[0].decided_at), published.at(-1)?.publishedMs ?? 0];
    const votes = versions[0].evidence.readings.flatMap(({ device, time_us: timeUs }) =>
      stations.filter(({ id }) => id === device).map(({ position }) => ({ position, ms: timeUs / 1000 })),
    );
    return { earthquake: { ...last, id: String(index), raisedMs, publishedMs, end: undefined }, votes };
  });
  const named = places.map(({ name, lat, lon }) => ({ name, position: { lat, lon } }));
  const { firstMs, lastMs } = periodOf(catalogue);
  const covers = (timeMs: number): boolean => firstMs <= timeMs && timeMs <= lastMs;
  const { entries, unwarned } = judge(alerts, { ...catalogue, readMs: Infinity, covers }, named);
  for (const { event, entry } of unwarned.filter((each) => each.entry.places.length > 0)) {
    const recorded = stations.map((station) => {
      const atUs = pWaveArrivalMs(event.origin, station.position) * 1000;
      const hasData =
        fromUs <= atUs &&
        atUs < toUs &&
        channelsOf(station).some(({ records }) =>
          records.some(({ header }) => header.startUs <= atUs && atUs < recordEndUs(header)),
        );
      return { device: station.id, site: null, owner: null, position: station.position, hasData, isTimely: true };
    });
    if (!recorded.some(({ hasData }) => hasData)) continue;
    const near = recorded.filter(({ position }) => distanceM(position, event.origin) <= triggerReachM(event, rule));
    entries.push({
      ...entry,
      cause: explainMiss(event, rule, { alerts, stations: near, wasFoundLate: false, wasDetecting: true }),
    });
  }
  const hasUncovered = entries.some(({ outcome, at }) => outcome === 'not-checked' && !covers(Date.parse(at)));
  return {
    record: { ...countEntries(entries), entries: entries.sort((a, b) => a.at.localeCompare(b.at)) },
    notes: hasUncovered && catalogue.events.length > 0 ? [describeCoverage(catalogue)] : [],
  };
}

/** A file does not say which period was requested, so only its first and last entry show what it covers. */
function periodOf({ events, unusable = [] }: CatalogueFile) {
  const timesMs = [...events.map(originMs), ...unusable.flatMap(({ timeMs }) => timeMs ?? [])];
  return {
    firstMs: timesMs.reduce((first, timeMs) => Math.min(first, timeMs), Infinity),
    lastMs: timesMs.reduce((last, timeMs) => Math.max(last, timeMs), -Infinity),
  };
}

function describeCoverage(catalogue: CatalogueFile): string {
  const { firstMs, lastMs } = periodOf(catalogue);
  const period = firstMs === lastMs ? `at ${toIsoTime(firstMs)}` : `from ${toIsoTime(firstMs)} to ${toIsoTime(lastMs)}`;
  return (
    `${catalogue.source} has entries only ${period}, so it may not cover the recording. ` +
    'An unlisted alert before or after them is not checked. Request a catalogue with earlier and later earthquakes.'
  );
}
