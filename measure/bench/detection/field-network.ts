import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { uniformBetweenAt } from '../../../firmware-sim/random.ts';
import { offsetToPosition } from '../false-alerts/networks.ts';

const SIDE_KM = 50;
const ACROSS = 8;
const DEVICES = 60;

/** Sixty devices over 50 x 50 km, about seven kilometres apart. */
export function createSensorGrid(seed: number): readonly SensorSite[] {
  const step = SIDE_KM / (ACROSS - 1);
  return Array.from({ length: DEVICES }, (_, index) => {
    const northKm = Math.floor(index / ACROSS) * step + uniformBetweenAt(-0.3, 0.3, seed, 71, index) * step;
    const eastKm = (index % ACROSS) * step + uniformBetweenAt(-0.3, 0.3, seed, 72, index) * step;
    return { index, position: offsetToPosition([eastKm, northKm]) };
  });
}
