import { distanceM } from '../geo/position.ts';
import { shakingEndsMs } from '../seismology/shaking-duration.ts';
import { warnedRadiusM, type ShakingEvidence } from '../seismology/shaking.ts';

/**
 * Until when the warned part of some zones may be shaking, in Unix milliseconds; undefined without an estimate.
 *
 * @param distancesM from the epicentre to the farthest point of each zone; empty for the whole warned area
 */
export function shakingEndsWithinMs(
  { origin, shaking }: ShakingEvidence,
  distancesM: readonly number[],
): number | undefined {
  if (origin === undefined || shaking?.s_wave_m_s === undefined || shaking.warned.length === 0) return undefined;
  const warnedM = Math.max(...shaking.warned.map((area) => distanceM(origin, area) + (warnedRadiusM(area) ?? 0)));
  const awayM = distancesM.length === 0 ? warnedM : Math.min(warnedM, Math.max(...distancesM));
  const originMs = origin.time_us / 1000;
  const arrivalMs = originMs + (Math.hypot(awayM, origin.depth_m) / shaking.s_wave_m_s) * 1000;
  return shakingEndsMs(originMs, arrivalMs, shaking.magnitude);
}
