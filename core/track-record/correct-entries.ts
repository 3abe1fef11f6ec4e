/**
 * Release 0.5 matches alerts by time alone. This matches them again without a catalogue, with the earthquakes that the
 * entries themselves name. That is no evidence of a false alert, so an alert that loses its match is unconfirmed.
 */
import { distanceM } from '../geo/position.ts';
import type { Place } from '../places/place.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import type { OfficialEarthquake, TrackRecordEntry } from './entry.ts';
import { canTriggerAt } from './explain-shaking.ts';
import { judge } from './judge.ts';
import { originOfOfficial } from './place-result.ts';
import type { RaisedAlert } from './raised-alert.ts';
import { isMuchSmaller } from './second-alert.ts';

export interface Correction {
  readonly removed: readonly TrackRecordEntry[];
  readonly added: readonly TrackRecordEntry[];
}

/** Stations can be this much nearer to an earthquake than the places that they warn. */
const STATIONS_WITHIN_M = 300_000;

function toListed(official: OfficialEarthquake): ListedEarthquake {
  const { id, magnitude, region } = official;
  return { id, magnitude, region, origin: originOfOfficial(official) };
}

const describeMatches = (entries: readonly TrackRecordEntry[]): string =>
  entries
    .flatMap(({ outcome, official }) => (official ? `${outcome} ${official.id}` : []))
    .sort()
    .join();

/**
 * An entry whose match holds stays as it is.
 *
 * @param doubted ids of the alerts to check
 * @param stored their entries, and those around them in time
 * @param alerts those of `stored` that still exist
 */
export function correctEntries(
  doubted: ReadonlySet<string>,
  stored: readonly TrackRecordEntry[],
  alerts: readonly RaisedAlert[],
  places: readonly Place[],
): Correction {
  const { entries, misses } = judgeAgain(stored, alerts, places);
  const removed: TrackRecordEntry[] = [];
  const added: TrackRecordEntry[] = [];
  for (const id of doubted) {
    const before = stored.filter(({ alert }) => alert?.id === id);
    const after = alerts.some(({ earthquake, votes }) => earthquake.id === id && votes.length > 0)
      ? [...entries, ...misses].filter(({ alert }) => alert?.id === id)
      : correctWithoutAlert(before, places);
    if (describeMatches(before) === describeMatches(after)) continue;
    removed.push(...before);
    added.push(...after);
  }
  const hasEntry = (among: readonly TrackRecordEntry[], { official }: TrackRecordEntry): boolean =>
    among.some((entry) => entry.outcome !== 'duplicate' && entry.official?.id === official?.id);
  const noLongerMissed = stored.filter((entry) => entry.alert === null && hasEntry(added, entry));
  const nowMissed = misses.filter(
    (miss) => miss.places.length > 0 && hasEntry(removed, miss) && !hasEntry(added, miss),
  );
  return { removed: [...removed, ...noLongerMissed], added: [...added, ...nowMissed] };
}

function judgeAgain(stored: readonly TrackRecordEntry[], alerts: readonly RaisedAlert[], places: readonly Place[]) {
  const officials = new Map(stored.flatMap(({ official }) => (official ? [[official.id, official] as const] : [])));
  const events = [...officials.values()].map(toListed);
  const { entries, unwarned } = judge(alerts, { source: '', events, readMs: 0 }, places);
  const restore = (entry: TrackRecordEntry): TrackRecordEntry => {
    const official = entry.official && officials.get(entry.official.id);
    return official ? { ...entry, official } : { ...entry, outcome: 'unconfirmed' };
  };
  const misses = unwarned.map(({ entry, alert: past }) => {
    const alert = stored.find((each) => each.alert?.id === past?.earthquake.id)?.alert ?? null;
    return restore({ ...entry, alert });
  });
  return { entries: entries.map(restore), misses };
}

/** Once retention has deleted an alert, the places stand in for its stations. */
function correctWithoutAlert(entries: readonly TrackRecordEntry[], named: readonly Place[]) {
  const kept = entries.filter((entry) => isCredible(entry, named));
  return kept.length > 0 ? kept : entries.slice(0, 1).map(withoutMatch);
}

function isCredible({ outcome, official, alert, places }: TrackRecordEntry, named: readonly Place[]): boolean {
  if (official === null || outcome === 'miss') return true;
  if (outcome === 'duplicate' && isMuchSmaller(alert?.magnitude, official.magnitude)) return false;
  const warned = named.filter(({ name }) => places.some((place) => place.warned && place.name === name));
  const isInReach = ({ position }: Place): boolean =>
    canTriggerAt(toListed(official), distanceM(official, position) - STATIONS_WITHIN_M);
  return named.length === 0 || (warned.length > 0 ? warned : named).some(isInReach);
}

function withoutMatch(entry: TrackRecordEntry): TrackRecordEntry {
  const places = entry.places
    .filter(({ warned }) => warned)
    .map((place) => ({ ...place, expected: null, s_wave_at: null, warning_s: null }));
  const [at = entry.at] = places.flatMap(({ warned_at: warnedAt }) => warnedAt ?? []).sort();
  return { ...entry, outcome: 'unconfirmed', at, official: null, places };
}
