import type { Alert } from '../../contracts/api/alerts.ts';
import type { Point } from '../../contracts/api/common.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';

export type Wave = NonNullable<Alert['wave']>;

export function positionOf({ coordinates: [lon, lat] }: Point): Position {
  return { lat, lon };
}

/** When the S wave reaches a place, Unix milliseconds. */
export function arrivalMs(wave: Wave, place: Position): number {
  const alongM = distanceM(positionOf(wave.origin), place);
  return Date.parse(wave.at) + (Math.hypot(alongM, wave.depth_m) / wave.slow_m_s) * 1000;
}

/** Radius of the S-wave front at the surface, metres. */
export function frontM(wave: Wave, atMs: number): number {
  const wayM = ((atMs - Date.parse(wave.at)) / 1000) * wave.slow_m_s;
  return wayM <= wave.depth_m ? 0 : Math.sqrt(wayM ** 2 - wave.depth_m ** 2);
}

/** Whole seconds that are left, as a countdown shows them; 0 and below when it is there. */
export function secondsLeft(atMs: number, nowMs: number): number {
  return Math.round((atMs - nowMs) / 1000);
}
