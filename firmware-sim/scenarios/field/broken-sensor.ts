import { uniformAt } from '../../random.ts';
import { ZERO_VECTOR, type Disturbance } from './disturbance.ts';

const MAX_JUMP_MS2 = 3;
/** Range of glitch amplitudes, in orders of magnitude below the maximum. */
const DECADES = 1.7;
/** Duration of one glitch, in microseconds. */
const STUCK_US = 700_000;
const JUMP_PROBABILITY = 0.1;

/** Simulates a loose contact: one sensor's output occasionally jumps by a random amount. */
export function createBrokenSensor(seed: number, index: number): Disturbance {
  return {
    accelerationAt: (site, timeUs) => {
      if (site.index !== index) return ZERO_VECTOR;
      const slot = Math.floor(timeUs / STUCK_US);
      if (uniformAt(seed, index, slot, 1) >= JUMP_PROBABILITY) return ZERO_VECTOR;
      const jumpMs2 = MAX_JUMP_MS2 * 10 ** (-DECADES * uniformAt(seed, index, slot, 2));
      return uniformAt(seed, index, slot, 3) < 0.5 ? [jumpMs2, jumpMs2, -jumpMs2] : [-jumpMs2, 0, jumpMs2];
    },
  };
}
