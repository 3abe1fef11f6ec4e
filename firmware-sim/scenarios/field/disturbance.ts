import type { Site } from '../../ground-motion/shaking.ts';
import type { Vector } from '../../pack.ts';
import { betweenAt } from '../../random.ts';

/** What moves a sensor beside the ground. */
export interface Disturbance {
  /** In m/s2. */
  accelerationAt(site: Site, timeUs: number): Vector;
}

export const STILL: Vector = [0, 0, 0];

export function sumOf(vectors: readonly Vector[]): Vector {
  let [x, y, z] = STILL;
  for (const vector of vectors) {
    x += vector[0];
    y += vector[1];
    z += vector[2];
  }
  return [x, y, z];
}

/** A burst that swells and dies away within about its length: 0 before it, 1 at a quarter of it. */
export function swell(elapsedS: number, lengthS: number): number {
  if (elapsedS <= 0) return 0;
  const rises = elapsedS / (lengthS / 4);
  return rises * Math.exp(1 - rises);
}

/** Acceleration in m/s2, by seconds since it began. */
export type Motion = (elapsedS: number) => Vector;

const COMPONENTS = 12;

/** Band-limited noise on three axes, with the power of a unit sine: a sum of components that the keys decide. */
export function createRumble(lowestHz: number, highestHz: number, ...keys: readonly number[]): Motion {
  const [x = [], y = [], z = []] = [0, 1, 2].map((axis) =>
    Array.from({ length: COMPONENTS }, (_, index) => {
      const share = betweenAt(index, index + 1, ...keys, axis, index, 1) / COMPONENTS;
      return {
        radiansPerS: 2 * Math.PI * lowestHz * (highestHz / lowestHz) ** share,
        phase: betweenAt(0, 2 * Math.PI, ...keys, axis, index, 2),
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

export function scaled([x, y, z]: Vector, factor: number): Vector {
  return [x * factor, y * factor, z * factor];
}
