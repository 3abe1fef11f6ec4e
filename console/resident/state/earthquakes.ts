import type { PublicAlert } from '../../../contracts/api/public.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { assess, atResident, type Exposure } from '../../../core/place-warning/assess.ts';
import { NEWS_MS, type LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import { decide, NOT_TOLD, type Preferences } from '../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { MIN_INTENSITY } from '../../../core/seismology/intensity.ts';
import { maxIntensityInArea } from '../../../core/seismology/shaking.ts';

const TEST = { countdownMs: 10_000, lastsMs: 14_000, intensity: 6 };

export const toPosition = ({ coordinates: [lon, lat] }: { coordinates: readonly [number, number] }): Position => ({
  lat,
  lon,
});

/** A visitor without a place is warned of real earthquakes anywhere, without a level, and of no rehearsal. */
export function assessAt(earthquake: Earthquake, place: Position | undefined): Exposure {
  const exposure = assess(earthquake, place && atResident(place));
  if (place !== undefined) return exposure;
  const isReached = exposure.isReached && earthquake.purpose === 'actual';
  return { ...exposure, intensity: MIN_INTENSITY, estimate: undefined, isReached };
}

/** For display only: it does not know what has been announced. */
export function viewFrom(
  earthquake: Earthquake,
  place: Position | undefined,
  preferences: Preferences,
  nowMs: number,
): LocalEarthquake {
  const exposure = assessAt(earthquake, place);
  return { ...decide(exposure, NOT_TOLD, preferences, nowMs), exposure };
}

export function createTestExposure(nowMs: number): Exposure {
  const earthquake = {
    id: `test-${nowMs}`,
    purpose: 'test',
    position: null,
    beganMs: nowMs,
    publishedMs: nowMs,
  } as const;
  return {
    ...assess(earthquake, undefined),
    intensity: TEST.intensity,
    isReached: true,
    countdown: { fromMs: nowMs, catchUpMs: 0, deadlineMs: nowMs + TEST.countdownMs },
    endsMs: nowMs + TEST.lastsMs,
  };
}

/** The real alert that ended last, if it was recently withdrawn as a false alarm and none is active. */
export function findRecentCancellation(alerts: readonly PublicAlert[], nowMs: number): PublicAlert | undefined {
  const endOf = ({ ended_at: endedAt }: PublicAlert): number => (endedAt === null ? Infinity : Date.parse(endedAt));
  const last = [...alerts].sort((a, b) => endOf(a) - endOf(b)).at(-1);
  if (last === undefined || !isFalseAlarm(last) || nowMs - endOf(last) > NEWS_MS) return undefined;
  // Calling it a false alarm could be read as denying a real earthquake that was warned of at the same time.
  return alerts.some((alert) => !isFalseAlarm(alert) && endOf(alert) > Date.parse(last.began_at)) ? undefined : last;
}

const isFalseAlarm = ({ state, end_cause: cause }: PublicAlert): boolean =>
  cause === undefined ? state === 'cancelled' : cause === 'false-alarm';

/** Counts the alerts, other than false alarms, that expected this intensity within the radius. */
export function countAlerts(alerts: readonly PublicAlert[], at: Position, intensity: number, radiusKm: number): number {
  const awayM = (centre: Position): number => Math.max(0, distanceM(centre, at) - radiusKm * 1000);
  return alerts.filter(
    (each) => !isFalseAlarm(each) && maxIntensityInArea(each.shaking?.warned ?? [], awayM) >= intensity,
  ).length;
}
