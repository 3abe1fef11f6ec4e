import type { Alert } from '../../contracts/api/alerts.ts';
import type { GeoJsonPoint } from '../../contracts/api/common.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';

export type WavePropagation = NonNullable<Alert['wave']>;

export function pointToPosition({ coordinates: [lon, lat] }: GeoJsonPoint): Position {
  return { lat, lon };
}

/** Arrival time of the S wave at a position, in Unix milliseconds. */
export function sWaveArrivalMs(wave: WavePropagation, place: Position): number {
  const epicentralM = distanceM(pointToPosition(wave.origin), place);
  return Date.parse(wave.at) + (Math.hypot(epicentralM, wave.depth_m) / wave.slow_m_s) * 1000;
}

/** Radius of the S-wave front at the surface, metres. */
export function sWaveRadiusM(wave: WavePropagation, atMs: number): number {
  const travelledM = ((atMs - Date.parse(wave.at)) / 1000) * wave.slow_m_s;
  return travelledM <= wave.depth_m ? 0 : Math.sqrt(travelledM ** 2 - wave.depth_m ** 2);
}

/** Whole seconds remaining in a countdown; zero or negative once the time has passed. */
export function countdownSeconds(atMs: number, nowMs: number): number {
  return Math.round((atMs - nowMs) / 1000);
}
