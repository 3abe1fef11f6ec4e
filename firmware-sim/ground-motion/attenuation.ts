import { distanceM, type Position } from '../../core/geo/position.ts';
import type { Quake } from './quake.ts';

/** Distance to the hypocentre, along the straight line. */
export function hypocentralDistanceKm(site: Position, quake: Quake): number {
  return Math.hypot(distanceM(site, quake) / 1000, quake.depthKm);
}

/** Beyond this distance, reflections from the base of the crust slow the decay from 1/R to 1/sqrt(R). */
const CROSSOVER_KM = 40;
/** Near-surface attenuation. */
const KAPPA_S = 0.03;

/** Geometric spreading, 1/m. */
export function geometricSpreadingAt(distanceKm: number): number {
  return 1 / (1000 * (distanceKm < CROSSOVER_KM ? distanceKm : Math.sqrt(CROSSOVER_KM * distanceKm)));
}

/** Natural logarithm of anelastic attenuation, with Q = 180 f^0.45 along the path and kappa below the site. */
export function logAttenuationAt(hertz: number, travelS: number): number {
  return -Math.PI * ((hertz ** 0.55 * travelS) / 180 + hertz * KAPPA_S);
}

/** Amplification by the crust's impedance gradient at a generic rock site: 1 at 0 Hz, 1.6 at 1 Hz, 2.7 at 10 Hz. */
export function siteAmplificationAt(hertz: number): number {
  return 1 + (2.1 * hertz) / (2.4 + hertz);
}
