import type { SensorSite } from '../../ground-motion/shaking.ts';
import type { Vector3 } from '../../pack.ts';
import { uniformBetweenAt } from '../../random.ts';

/** A source of sensor motion other than a local earthquake. */
export interface Disturbance {
  /** Acceleration in m/s2. */
  accelerationAt(site: SensorSite, timeUs: number): Vector3;
}

export const ZERO_VECTOR: Vector3 = [0, 0, 0];

export function sumVectors(vectors: readonly Vector3[]): Vector3 {
  let [x, y, z] = ZERO_VECTOR;
  for (const vector of vectors) {
    x += vector[0];
    y += vector[1];
    z += vector[2];
  }
  return [x, y, z];
}

/** Burst envelope: 0 before the start, 1 at a quarter of `lengthS`, then decaying. */
export function burstEnvelope(elapsedS: number, lengthS: number): number {
  if (elapsedS <= 0) return 0;
  const rises = elapsedS / (lengthS / 4);
  return rises * Math.exp(1 - rises);
}

/** Acceleration in m/s2 as a function of seconds since the motion began. */
export type AccelerationFunction = (elapsedS: number) => Vector3;

const COMPONENTS = 12;

/** Band-limited noise on three axes with the power of a unit sine: a sum of sinusoids seeded by the keys. */
export function createBandNoise(lowestHz: number, highestHz: number, ...keys: readonly number[]): AccelerationFunction {
  const [x = [], y = [], z = []] = [0, 1, 2].map((axis) =>
    Array.from({ length: COMPONENTS }, (_, index) => {
      const share = uniformBetweenAt(index, index + 1, ...keys, axis, index, 1) / COMPONENTS;
      return {
        radiansPerS: 2 * Math.PI * lowestHz * (highestHz / lowestHz) ** share,
        phase: uniformBetweenAt(0, 2 * Math.PI, ...keys, axis, index, 2),
      };
    }),
  );
  return (elapsedS) => {
    const sum = (components: typeof x): number =>
      components.reduce((total, { radiansPerS, phase }) => total + Math.sin(radiansPerS * elapsedS + phase), 0) /
      Math.sqrt(COMPONENTS);
    return [sum(x), sum(y), sum(z)];
  };
}

export function scaleVector([x, y, z]: Vector3, factor: number): Vector3 {
  return [x * factor, y * factor, z * factor];
}
