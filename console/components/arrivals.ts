import type { Alert } from '../../contracts/api/alerts.ts';
import type { GeoJsonPoint } from '../../contracts/api/common.ts';
import type { Position } from '../../core/geo/position.ts';

export type WavePropagation = NonNullable<Alert['wave']>;

export function pointToPosition({ coordinates: [lon, lat] }: GeoJsonPoint): Position {
  return { lat, lon };
}

/** Radius of the S-wave front at the surface, metres. */
export function sWaveRadiusM(wave: WavePropagation, atMs: number): number {
  const travelledM = ((atMs - Date.parse(wave.at)) / 1000) * wave.slow_m_s;
  return travelledM <= wave.depth_m ? 0 : Math.sqrt(travelledM ** 2 - wave.depth_m ** 2);
}
