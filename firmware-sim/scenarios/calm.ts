import { sensorNoiseAt } from '../ground-motion/noise.ts';
import type { Scenario } from './scenario.ts';

export function createCalmScenario(seed: number): Scenario {
  return {
    name: 'calm',
    accelerationAt: (site, timeUs) => sensorNoiseAt(seed, site.index, timeUs),
    quakesUntil: () => [],
  };
}
