import type { Quake } from '../ground-motion/quake.ts';
import type { SensorSite } from '../ground-motion/shaking.ts';
import type { Vector3 } from '../pack.ts';

export interface Scenario {
  readonly name: string;
  accelerationAt(site: SensorSite, timeUs: number): Vector3;
  quakesUntil(timeMs: number): readonly Quake[];
  /** Starts an extra quake, in scenarios that support it. */
  shake?(originMs: number): void;
}
