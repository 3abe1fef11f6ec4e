/** What a site went through: its intensity over time, and the bouts of shaking that deserve an announcement. */
import { intensityOfMotion } from '../../../core/seismology/intensity.ts';
import { GAL_PER_M_S2, LEAD_S, sampleCountOf } from './shock.ts';

/** A site's intensity rises through a class, for the first time or after a calm. */
export interface Bout {
  readonly level: number;
  /** Seconds after the sequence's first origin. */
  readonly atS: number;
  /** Index of the shock that shakes the site most just then. */
  readonly shock: number;
}

export const FRAME_S = 0.1;
const HIGH_PASS_HZ = 0.1;
const LEVELS = [4, 5, 6];
/** A calm lasts this long, and is this far below the class. */
const CALM = { forS: 10, below: 0.5 };
/** The shocks are compared over these frames around the start of a bout. */
const COMPARED_FRAMES = { before: 5, after: 10 };

/** The intensity of each frame, on its strongest axis. */
export function intensitiesOf(axes: readonly Float32Array[], rateHz: number): Float32Array {
  const frameOf = (sample: number): number => Math.floor(sample / rateHz / FRAME_S);
  const accelerations = new Float32Array(frameOf(sampleCountOf({ axes })));
  const velocities = new Float32Array(accelerations.length);
  const retained = 1 / (1 + (2 * Math.PI * HIGH_PASS_HZ) / rateHz);
  for (const samples of axes) {
    let acceleration = 0;
    let integral = 0;
    let velocity = 0;
    for (let index = 1; index < samples.length; index += 1) {
      acceleration = retained * (acceleration + (samples[index] ?? 0) - (samples[index - 1] ?? 0));
      const step = retained * (integral + acceleration / rateHz) - integral;
      integral += step;
      velocity = retained * (velocity + step);
      const frame = frameOf(index);
      accelerations[frame] = Math.max(accelerations[frame] ?? 0, Math.abs(acceleration));
      velocities[frame] = Math.max(velocities[frame] ?? 0, Math.abs(velocity));
    }
  }
  return accelerations.map((gal, frame) =>
    intensityOfMotion(gal / GAL_PER_M_S2, (velocities[frame] ?? 0) / GAL_PER_M_S2),
  );
}

/**
 * Each shock's first bout of each class.
 *
 * @param alone the intensities that each shock would cause without the others
 */
export function findBouts(intensities: Float32Array, alone: readonly Float32Array[]): Bout[] {
  return LEVELS.flatMap((level) => {
    const bouts = risesThrough(intensities, level).map((frame) => {
      const peaks = alone.map((own) =>
        Math.max(...own.subarray(frame - COMPARED_FRAMES.before, frame + COMPARED_FRAMES.after)),
      );
      return { level, atS: frame * FRAME_S - LEAD_S, shock: peaks.indexOf(Math.max(...peaks)) };
    });
    return bouts.filter((bout) => bout === bouts.find(({ shock }) => shock === bout.shock));
  });
}

function risesThrough(intensities: Float32Array, level: number): number[] {
  const frames: number[] = [];
  let calmS = 0;
  let isArmed = true;
  for (const [frame, intensity] of intensities.entries()) {
    calmS = intensity < level - CALM.below ? calmS + FRAME_S : 0;
    if (calmS >= CALM.forS) isArmed = true;
    if (!isArmed || intensity < level || frame * FRAME_S < LEAD_S) continue;
    isArmed = false;
    frames.push(frame);
  }
  return frames;
}
