import { distanceM, type Position } from '../geo/position.ts';

/** A possible epicentre, and how long after its origin time an earthquake there is detected; Infinity for never. */
export interface PossibleSource {
  readonly position: Position;
  readonly detectedS: number;
}

/** Warning times at a place for the detectable epicentres in one band of distance. 0 means that the S wave comes first. */
export interface WarningBand {
  readonly from_km: number;
  readonly to_km: number;
  readonly min_s: number;
  readonly max_s: number;
}

/** Assumed for a station to trigger after the P wave, and for the alert to be delivered. */
export const LATENCY_S = 2;
const BAND_LIMITS_KM = [0, 25, 50, 100, 200, 400];

/** Bands without a detectable epicentre are left out. */
export function warningBands(
  place: Position,
  sources: readonly PossibleSource[],
  wave: { readonly slowMS: number; readonly depthM: number },
): WarningBand[] {
  const warnings = sources
    .filter(({ detectedS }) => detectedS < Infinity)
    .map(({ position, detectedS }) => {
      const awayM = distanceM(place, position);
      const seconds = Math.hypot(awayM, wave.depthM) / wave.slowMS - detectedS - LATENCY_S;
      return { km: awayM / 1000, seconds: Math.max(0, Math.floor(seconds)) };
    });
  return BAND_LIMITS_KM.slice(1).flatMap((toKm, index) => {
    const fromKm = BAND_LIMITS_KM[index] ?? 0;
    const times = warnings.filter(({ km }) => km >= fromKm && km < toKm).map(({ seconds }) => seconds);
    if (times.length === 0) return [];
    return { from_km: fromKm, to_km: toKm, min_s: Math.min(...times), max_s: Math.max(...times) };
  });
}
