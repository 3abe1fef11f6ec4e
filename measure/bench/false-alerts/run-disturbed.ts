import type { QuorumTransition } from '../../../core/detection/quorum/quorum-event.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import type { Vector3 } from '../../../firmware-sim/pack.ts';
import { uniformBetweenAt, hash32 } from '../../../firmware-sim/random.ts';
import {
  scaleVector,
  ZERO_VECTOR,
  sumVectors,
  type Disturbance,
} from '../../../firmware-sim/scenarios/field/disturbance.ts';
import {
  createDisturbanceMotion,
  GRAVITY_MS2,
  type LocalDisturbanceKind,
} from '../../../testbed/seismic/local-motions.ts';
import {
  runDetectionOnScenario,
  SAMPLE_INTERVAL_US,
  type SensorNetworkModel,
} from '../detection/run-field-scenario.ts';

export const SIMULATION_START_US = 1_700_000_000e6;
/** Quiet time before a disturbance, for baselines to settle. */
export const WARM_UP_S = 25;

const GAL_PER_MS2 = 100;
/**
 * Size of a shared noise table that each sensor reads at its own offset; generating fresh noise would dominate the run
 * time.
 */
const NOISE_SAMPLES = 16_384;
const NOISE_MS2 = 0.002;

export interface DisturbanceScenario {
  readonly sites: readonly SensorSite[];
  readonly durationS: number;
  readonly disturbances: readonly Disturbance[];
  /** A sensor that sends gal as m/s2, gravity included, from this time on. */
  readonly gal?: { readonly index: number; readonly fromS: number };
}

interface LocalDisturbanceOptions {
  readonly kind: LocalDisturbanceKind;
  readonly index: number;
  /** Seconds since the start of the run. */
  readonly atS: number;
  readonly lengthS: number;
  readonly seed: number;
}

export function createLocalDisturbance({ kind, index, atS, lengthS, seed }: LocalDisturbanceOptions): Disturbance {
  const motion = createDisturbanceMotion(kind, seed, lengthS);
  return {
    accelerationAt: (site, timeUs) =>
      site.index === index ? motion((timeUs - SIMULATION_START_US) / 1e6 - atS) : ZERO_VECTOR,
  };
}

let noiseTable: readonly Vector3[] | undefined;

/** Gravity and the noise of one sensor. */
export function restingAccelerationAt(sensor: number, timeUs: number): Vector3 {
  noiseTable ??= Array.from({ length: NOISE_SAMPLES }, (_, index) =>
    sumVectors([sensorNoiseAt(1, 0, index, NOISE_MS2), [0, 0, GRAVITY_MS2]]),
  );
  const sample = Math.floor((timeUs - SIMULATION_START_US) / SAMPLE_INTERVAL_US);
  return noiseTable[(hash32(sensor) + sample) % NOISE_SAMPLES] ?? ZERO_VECTOR;
}

/** The alert versions that the rules publish. Every sensor is fixed, has its own site and owner, and measures gravity on z. */
export function runWithDisturbances(
  { sites, durationS, disturbances, gal }: DisturbanceScenario,
  rules: readonly Rule[],
): readonly QuorumTransition[] {
  const field: SensorNetworkModel = {
    ownerAt: (index) => `owner-${index}`,
    sensorAt: (index) => ({
      clockErrorUs: Math.round(uniformBetweenAt(-1e5, 1e5, index)),
      gain: 1,
      noiseMs2: NOISE_MS2,
    }),
    arrivalUs: (index, sentUs) => sentUs + uniformBetweenAt(30_000, 120_000, index, sentUs),
    accelerationAt: (site, timeUs) => {
      const elapsedUs = timeUs - SIMULATION_START_US;
      let sum = restingAccelerationAt(site.index, timeUs);
      for (const disturbance of disturbances) {
        const added = disturbance.accelerationAt(site, timeUs);
        if (added !== ZERO_VECTOR) sum = sumVectors([sum, added]);
      }
      return site.index === gal?.index && elapsedUs >= gal.fromS * 1e6 ? scaleVector(sum, GAL_PER_MS2) : sum;
    },
  };
  return runDetectionOnScenario(field, sites, rules, SIMULATION_START_US, durationS).flatMap((decided) =>
    decided.of === 'quorum' ? [decided.transition] : [],
  );
}

export function countRaisedTransitions(versions: readonly QuorumTransition[]): number {
  return versions.filter(({ kind }) => kind === 'raised').length;
}
