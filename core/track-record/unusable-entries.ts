/** Whether an entry that cannot be matched may still be the earthquake of an alert. What it lacks may be anything. */
import { distanceM, type Position } from '../geo/position.ts';
import type { ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import type { UnusableEntry } from '../seismic-formats/unusable-entry.ts';
import { maxTriggerKm, SLOWEST_KM_S } from './match-alerts.ts';
import type { Vote } from './raised-alert.ts';

type KnownPart = Pick<UnusableEntry, 'timeMs' | 'position' | 'magnitude'>;

/** An earthquake that triggers stations from farther away is too large to be listed without a magnitude. */
const REACH_WITHOUT_MAGNITUDE_KM = 1500;
/** The magnitude of an incomplete entry is preliminary, and may be this much too low. */
const MAGNITUDE_ERROR = 1;
const HALF_THE_EARTH_KM = 20_000;
const DEEPEST_KM = 700;
/** For a preliminary origin time, and a long rupture. */
const MARGIN_MS = 120_000;

function reachKm({ magnitude }: KnownPart): number {
  if (magnitude === undefined) return REACH_WITHOUT_MAGNITUDE_KM;
  return Math.min(HALF_THE_EARTH_KM, maxTriggerKm(magnitude + MAGNITUDE_ERROR));
}

const longestDelayMs = (km: number): number => (Math.hypot(km, DEEPEST_KM) / SLOWEST_KM_S) * 1000 + MARGIN_MS;

/** When an earthquake without a magnitude can have begun, if it raised an alert at this time. */
export const originPeriodOf = (alertMs: number) => ({
  fromMs: alertMs - longestDelayMs(REACH_WITHOUT_MAGNITUDE_KM),
  toMs: alertMs + MARGIN_MS,
});

export function mayReach(entry: KnownPart, centre: Position, radiusKm = 0): boolean {
  return entry.position === undefined || distanceM(entry.position, centre) / 1000 - radiusKm <= reachKm(entry);
}

export function mayHaveTriggered(entry: KnownPart, { position, ms }: Vote): boolean {
  if (!mayReach(entry, position)) return false;
  if (entry.timeMs === undefined) return true;
  const km = entry.position === undefined ? reachKm(entry) : distanceM(entry.position, position) / 1000;
  const delayMs = ms - entry.timeMs;
  return delayMs >= -MARGIN_MS && delayMs <= longestDelayMs(km);
}

export function knownPartOf({ origin, magnitude }: ListedEarthquake): KnownPart {
  return { timeMs: origin.time_us / 1000, position: { lat: origin.lat, lon: origin.lon }, magnitude };
}
