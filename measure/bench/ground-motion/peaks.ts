import type { Sample } from '../../../firmware-sim/pack.ts';

export interface PeakMotion {
  /** Peak acceleration on any axis, in m/s2. */
  readonly acceleration: number;
  /** Peak magnitude of the displacement vector, in m. */
  readonly displacement: number;
}

const CORNER_HZ = 1 / 3;

/** Peaks within a time window, after a high-pass filter before and after each integration. */
export function measurePeaks(samples: readonly Sample[], sampleS: number, fromUs: number, toUs: number): PeakMotion {
  const filter = (values: readonly number[]): number[] => highPass(values, sampleS);
  const integrate = (values: readonly number[]): number[] => {
    let sum = 0;
    return filter(values.map((value) => (sum += value * sampleS)));
  };
  const accelerations = [0, 1, 2].map((axis) => {
    const offset = samples[0]?.acceleration[axis] ?? 0;
    return filter(samples.map(({ acceleration }) => (acceleration[axis] ?? 0) - offset));
  });
  const displacements = accelerations.map((axis) => integrate(integrate(axis)));
  let [acceleration, displacement] = [0, 0];
  for (const [index, { timeUs }] of samples.entries()) {
    if (timeUs < fromUs || timeUs > toUs) continue;
    acceleration = Math.max(acceleration, ...accelerations.map((axis) => Math.abs(axis[index] ?? 0)));
    displacement = Math.max(displacement, Math.hypot(...displacements.map((axis) => axis[index] ?? 0)));
  }
  return { acceleration, displacement };
}

/** Causal two-pole Butterworth. */
function highPass(values: readonly number[], sampleS: number): number[] {
  const k = Math.tan(Math.PI * CORNER_HZ * sampleS);
  const gain = 1 / (1 + Math.SQRT2 * k + k * k);
  let [x1, x2, y1, y2] = [0, 0, 0, 0];
  return values.map((x) => {
    const y = gain * (x - 2 * x1 + x2 - 2 * (k * k - 1) * y1 - (1 - Math.SQRT2 * k + k * k) * y2);
    [x1, x2, y1, y2] = [x, x1, y, y1];
    return y;
  });
}
