/** Grades alerts against an official catalogue, for the live record and for backtests. */
import { distanceM, type Position } from '../geo/position.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import type { UnusableEntry } from '../seismic-formats/unusable-entry.ts';
import { intensityRadiusM, MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import type { OfficialEarthquake, TrackRecordCounts, TrackRecordEntry } from './entry.ts';
import { matchAlerts, type RaisedAlert } from './match-alerts.ts';
import { comparePlace, isShaken, toIsoTime } from './place-result.ts';
import { knownPartOf, mayHaveTriggered } from './unusable-entries.ts';

export interface Catalogue {
  readonly source: string;
  readonly events: readonly ListedEarthquake[];
  readonly unusable?: readonly UnusableEntry[];
  /** When it was last read whole. */
  readonly readMs: number;
  /** Whether the catalogue is known to cover a time. Defaults to all times. */
  readonly covers?: (timeMs: number) => boolean;
}

/** A catalogue shows how small an earthquake it would list by those within this distance and time. */
export const REGION_M = 1_500_000;
export const MONTH_MS = 30 * 86_400_000;
/** A catalogue is assumed to list every earthquake this many magnitude units above its smallest one. */
const COMPLETENESS_MARGIN = 0.5;
/** Catalogues list most earthquakes within minutes, and the rest when an analyst has seen them. */
const LISTED_AFTER_MS = { most: 15 * 60_000, all: 86_400_000 };
/** Below this intensity, hardly anybody feels an earthquake. */
const FELT_INTENSITY = 2;

export const originMs = ({ origin }: ListedEarthquake): number => origin.time_us / 1000;

export const isSameEarthquake = (a: ListedEarthquake, b: ListedEarthquake, withinS: number, withinKm: number) =>
  Math.abs(originMs(a) - originMs(b)) <= withinS * 1000 && distanceM(a.origin, b.origin) <= withinKm * 1000;

export function toOfficial(source: string, event: ListedEarthquake): OfficialEarthquake {
  const { id, origin, magnitude, region } = event;
  const { lat, lon, depth_m } = origin;
  const feltM = intensityRadiusM(magnitude, MIN_WARNING_INTENSITY, depth_m) ?? 0;
  const time = toIsoTime(originMs(event));
  return { id, source, time, lat, lon, depth_m, magnitude, region, felt_km: Math.round(feltM / 100) / 10 };
}

/**
 * `entries` has every alert. `unwarned` has the earthquakes without one, each with the entry that it gets if it counts as
 * a miss.
 */
export function judge(
  alerts: readonly RaisedAlert[],
  catalogue: Catalogue,
  places: readonly { name: string; position: Position }[],
) {
  // Catalogues that merge several agencies can list an earthquake twice.
  const events = catalogue.events
    .toSorted((a, b) => originMs(a) - originMs(b))
    .filter((event, index, all) => index === 0 || !isSameEarthquake(event, all[index - 1] ?? event, 1.5, 30));
  const { alertOf, eventOf, duplicates, shaken } = matchAlerts(alerts, events);
  const entryOf = (outcome: TrackRecordEntry['outcome'], alert?: RaisedAlert, official?: ListedEarthquake) => {
    const earthquake = alert?.earthquake;
    return {
      outcome,
      at: toIsoTime(official && outcome !== 'duplicate' ? originMs(official) : (earthquake?.raisedMs ?? 0)),
      alert: earthquake
        ? {
            id: earthquake.id,
            magnitude: earthquake.shaking?.magnitude ?? null,
            withdrawn: earthquake.end === 'false-alarm',
          }
        : null,
      official: official ? toOfficial(catalogue.source, official) : null,
      places: places
        .map((place) => comparePlace({ earthquake, official, isFalse: outcome === 'false-alert' }, place))
        .filter((place) => place.warned || isShaken(place)),
    } satisfies TrackRecordEntry;
  };
  // At its true depth, an earthquake may fit an alert that it does not fit at the assumed one.
  const withoutDepth = events.filter((event) => event.isDepthAssumed && !alertOf.has(event));
  const incomplete = [...(catalogue.unusable ?? []), ...withoutDepth.map(knownPartOf)];
  const entries: TrackRecordEntry[] = alerts
    .filter((alert) => alert.isPast !== true && !eventOf.has(alert))
    .map((alert) => {
      const event = duplicates.get(alert);
      if (event !== undefined) return entryOf('duplicate', alert, event);
      // Catalogues overlook shocks in a larger one's waves.
      if (shaken.has(alert)) return entryOf('unconfirmed', alert);
      const hasPossibleMatch = alert.votes.some((vote) => incomplete.some((entry) => mayHaveTriggered(entry, vote)));
      if (hasPossibleMatch) return { ...entryOf('unconfirmed', alert), near_incomplete_entry: true };
      return entryOf(judgeUnlisted(alert, catalogue), alert);
    });
  const unwarned = events.flatMap((event) => {
    const alert = alertOf.get(event);
    if (alert === undefined || alert.isPast === true) return { event, entry: entryOf('miss', undefined, event), alert };
    entries.push(entryOf('hit', alert, event));
    return [];
  });
  return { entries, unwarned };
}

function judgeUnlisted({ earthquake, votes: [vote] }: RaisedAlert, { events, readMs, covers }: Catalogue) {
  const { raisedMs, shaking, end } = earthquake;
  if (covers?.(raisedMs) === false) return 'not-checked';
  const at = vote?.position;
  const smallest = events
    .filter(
      (event) => at && Math.abs(originMs(event) - raisedMs) <= MONTH_MS && distanceM(event.origin, at) <= REGION_M,
    )
    .reduce((least, { magnitude }) => Math.min(least, magnitude), Infinity);
  if (smallest === Infinity || readMs < raisedMs + LISTED_AFTER_MS.most) return 'not-checked';
  const wouldBeListed = (shaking?.magnitude ?? 0) >= smallest + COMPLETENESS_MARGIN;
  const isFalse = end === 'false-alarm' || (wouldBeListed && readMs >= raisedMs + LISTED_AFTER_MS.all);
  return isFalse ? 'false-alert' : 'unconfirmed';
}

export const isNeedless = ({ outcome, places }: TrackRecordEntry): boolean =>
  outcome === 'hit' && places.length > 0 && places.every(({ expected }) => (expected ?? 0) < FELT_INTENSITY);

export function countEntries(entries: readonly TrackRecordEntry[]): TrackRecordCounts {
  const count = (wanted: TrackRecordEntry['outcome']): number =>
    entries.filter(({ outcome }) => outcome === wanted).length;
  const shaken = entries.flatMap(({ outcome, places }) => (outcome === 'duplicate' ? [] : places.filter(isShaken)));
  const inTime = shaken.flatMap(({ warning_s: s }) => (s !== null && s > 0 ? s : [])).sort((a, b) => a - b);
  const [lower, upper = NaN] = [inTime[(inTime.length - 1) >> 1], inTime[inTime.length >> 1]];
  return {
    hits: count('hit'),
    misses: count('miss'),
    false_alerts: count('false-alert'),
    unconfirmed: count('unconfirmed') + count('not-checked'),
    not_checked: count('not-checked'),
    duplicates: count('duplicate'),
    needless: entries.filter(isNeedless).length,
    places_shaken: shaken.length,
    places_warned_in_time: inTime.length,
    median_warning_s: lower === undefined ? null : Math.round(((lower + upper) / 2) * 10) / 10,
  };
}
