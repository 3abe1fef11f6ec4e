import { noiseAt } from '../ground-motion/noise.ts';
import type { Scenario } from './scenario.ts';

export function createCalmScenario(seed: number): Scenario {
  return {
    name: 'calm',
    accelerationAt: (site, timeUs) => noiseAt(seed, site.index, timeUs),
    quakesUntil: () => [],
  };
}
