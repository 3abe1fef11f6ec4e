import type { Rule } from '../../../core/detection/rules/rule.ts';
import { shakingAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import type { Disturbance } from '../../../firmware-sim/scenarios/field/disturbance.ts';
import type { LocalMotionKind } from '../../../firmware-sim/scenarios/field/local-motions.ts';
import { createNetwork, positionAt } from './networks.ts';
import {
  countAlerts,
  disturbanceOf,
  runWithDisturbances,
  START_US,
  WARM_UP_S,
  type DisturbedRun,
} from './run-disturbed.ts';

export interface MagnitudeShift {
  readonly name: string;
  readonly alerts: number;
  /** Final estimates with and without the fault; null where there is none. */
  readonly magnitude: number | null;
  readonly undisturbed: number | null;
}

export const MAGNITUDE = 5.2;
const DURATION_S = WARM_UP_S + 45;

/** One earthquake, estimated with and without a fault at the sensors next to it. */
export function measureMagnitudeShifts(network: 'dense' | 'sparse', rules: readonly Rule[]): readonly MagnitudeShift[] {
  const sites = createNetwork(network, 5);
  const originMs = START_US / 1000 + WARM_UP_S * 1000;
  const quake = { originMs, ...positionAt([16, 2]), depthKm: 12, magnitude: MAGNITUDE, seed: 1 };
  const ground: Disturbance = { accelerationAt: (site, timeUs) => shakingAt(site, quake, timeUs) };
  const estimate = ({ disturbances, ...fault }: Pick<DisturbedRun, 'disturbances' | 'gal'>) => {
    const run = { sites, durationS: DURATION_S, disturbances: [ground, ...disturbances], ...fault };
    const versions = runWithDisturbances(run, rules);
    const magnitudes = versions.flatMap(({ evidence }) => evidence.shaking?.magnitude ?? []);
    return { alerts: countAlerts(versions), magnitude: magnitudes.at(-1) ?? null };
  };
  const at = (kind: LocalMotionKind, index: number): Disturbance =>
    disturbanceOf({ kind, index, atS: WARM_UP_S + 4, lengthS: 5, seed: index });
  const undisturbed = estimate({ disturbances: [] }).magnitude;
  return Object.entries({
    'two sensors knocked': { disturbances: [at('knock', 0), at('knock', 1)] },
    'one sensor tipped over': { disturbances: [at('tipped', 1)] },
    'one sensor sends gal': { disturbances: [], gal: { index: 1, fromS: 0 } },
  }).map(([what, fault]) => ({ name: `${what}, ${network} network`, ...estimate(fault), undisturbed }));
}
