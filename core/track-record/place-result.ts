import { distanceM, type Position } from '../geo/position.ts';
import { assess, atPoint } from '../place-warning/assess.ts';
import { DRILL_CLASS } from '../place-warning/decide.ts';
import type { Earthquake } from '../place-warning/earthquake.ts';
import { waveArrivalMs, type Origin } from '../seismology/arrival.ts';
import { intensityClass, intensityProfileOf, MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import type { OfficialEarthquake, PlaceResult } from './entry.ts';

/** That of the shipped rules. */
const S_WAVE_M_S = 3700;

export interface Comparison {
  readonly isFalse?: boolean;
  readonly earthquake?: Earthquake | undefined;
  readonly official?: { readonly origin: Origin; readonly magnitude: number } | undefined;
}

export const toIsoTime = (ms: number): string => new Date(ms).toISOString();
const roundDown = (value: number): number => Math.floor(value * 10) / 10;

/** Rounds down to a tenth, so that a warning is never overstated. Negative is too late. */
export const warningSeconds = (warnedMs: number, arrivalMs: number): number => roundDown((arrivalMs - warnedMs) / 1000);

export const originOfOfficial = ({ lat, lon, depth_m, time }: OfficialEarthquake): Origin => {
  return { lat, lon, depth_m, time_us: Date.parse(time) * 1000 };
};

/** By the official origin, or else the alert's last one. A false or withdrawn alert has no S wave. */
export function sWaveArrivalMs({ earthquake, official, isFalse }: Comparison, at: Position): number | undefined {
  const isWithdrawn = earthquake?.purpose === 'actual' && earthquake.end === 'false-alarm';
  const origin = official?.origin ?? (isFalse === true || isWithdrawn ? undefined : earthquake?.origin);
  return origin && waveArrivalMs(origin, distanceM(origin, at), earthquake?.shaking?.s_wave_m_s ?? S_WAVE_M_S);
}

/** What a place was told, beside what happened there. */
export function comparePlace(comparison: Comparison, { name, position }: { name: string; position: Position }) {
  const { earthquake, official } = comparison;
  const exposure = earthquake && assess(earthquake, atPoint(position));
  const intensity = exposure?.intensity ?? 0;
  const warned =
    exposure?.isReached === true && !exposure.isMissed && (earthquake?.purpose !== 'drill' || intensity >= DRILL_CLASS);
  // The history is stamped a moment before the version is published.
  const warnedMs = warned && exposure.warnedMs ? Math.max(exposure.warnedMs, earthquake?.raisedMs ?? 0) : undefined;
  const arrivalMs = sWaveArrivalMs(comparison, position);
  const profile = official && intensityProfileOf(official.magnitude, official.origin.depth_m);
  return {
    name,
    expected: official && profile ? roundDown(profile(distanceM(official.origin, position))) : null,
    warned,
    told: warned && intensity >= MIN_WARNING_INTENSITY ? intensityClass(intensity) : null,
    warned_at: warnedMs === undefined ? null : toIsoTime(warnedMs),
    s_wave_at: arrivalMs === undefined ? null : toIsoTime(arrivalMs),
    warning_s: warnedMs === undefined || arrivalMs === undefined ? null : warningSeconds(warnedMs, arrivalMs),
  } satisfies PlaceResult;
}

export const isShaken = ({ expected }: PlaceResult): boolean => (expected ?? 0) >= MIN_WARNING_INTENSITY;
