/** The track record of a replayed recording, by the matching of the live one. */
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { explainMiss, triggerReachM } from '../../../core/track-record/explain-miss.ts';
import { countEntries, judge, type Catalogue } from '../../../core/track-record/judge.ts';
import { pWaveArrivalMs, type RaisedAlert } from '../../../core/track-record/match-alerts.ts';
import type { SeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { recordEndUs } from '../../../platform/seismic-files/record-header.ts';
import { channelsOf } from '../../../platform/seismic-files/select-sensor.ts';
import type { BacktestTransition } from './describe-transition.ts';
import { asPublished, groupVersions, type NamedPlace } from './summarise-earthquakes.ts';

/** An alert's id is its index among the backtest's earthquakes. */
export function gradeRecording(
  { stations, fromUs, toUs }: SeismicRecording,
  transitions: readonly BacktestTransition[],
  rule: QuorumRule | undefined,
  catalogue: Omit<Catalogue, 'readMs'>,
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
  const { entries, unwarned } = judge(alerts, { ...catalogue, readMs: Infinity }, named);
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
  return { ...countEntries(entries), entries: entries.sort((a, b) => a.at.localeCompare(b.at)) };
}
