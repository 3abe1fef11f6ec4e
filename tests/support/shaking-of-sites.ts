import { coarsenDevicePosition } from '../../core/geo/coarsen.ts';
import type { ShakingEstimate } from '../../core/seismology/shaking.ts';

/** `evidence.shaking` of an earthquake that has no origin yet. */
export function shakingOfSites(positions: readonly { lat: number; lon: number }[], intensity: number): ShakingEstimate {
  const sites = positions.map((at) => ({ ...coarsenDevicePosition(at), rings: [{ intensity, radius_m: 30_000 }] }));
  return { sites, warned: sites, s_wave_m_s: 3700 };
}
