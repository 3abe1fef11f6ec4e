/**
 * Removes steps from one accelerometer axis: a jump in its offset, or a gap that was filled with a constant. Filters turn
 * either into a large, slow displacement.
 *
 * A step is a jump followed by a plateau, whereas the ground keeps moving after a jump. The jump's first sample always
 * passes, so that no onset is delayed. The plateau is replaced by the last value before it, which leaves a single spike
 * for the spike filters.
 */

/** Checkpointed state. `plateau` counts the samples since a jump that were not exact repeats, and is 0 outside one. */
export type StepFilterState = readonly [last: number, meanStep: number, before: number, plateau: number];

/**
 * Minimum height of a jump, in mean sample-to-sample differences. Real onsets reach about 20, and replacing their
 * samples would delay the trigger and add a false displacement.
 */
const JUMP_STEPS = 30;
/** Maximum roughness of a plateau, in the same unit. */
const PLATEAU_STEPS = 4;
/** Minimum height of a jump, in noise floors. Lower steps do not trigger. */
const JUMP_NOISE_FLOORS = 2;
/** A sensor's first change is taken as its resolution if it is below this many minimum jumps (about 8 bits at ±2 g). */
const MAX_RESOLUTION_JUMPS = 75;
/** A plateau of this many different samples is a new offset. */
const OFFSET_SAMPLES = 8;
const MEAN_STEP_SAMPLES = 16;

export class StepFilter {
  /** Sum of the changes of offset that `add` has found. The caller compensates for them. */
  offsetChange = 0;
  /** NaN before the first sample. */
  #last = NaN;
  /** Repeats do not count, so that for a coarse sensor this is at least its resolution. */
  #meanStep = NaN;
  #before = NaN;
  #plateau: number;
  readonly #minJump: number = NaN;

  constructor(noiseFloor: number, state: StepFilterState | undefined) {
    this.#minJump = JUMP_NOISE_FLOORS * noiseFloor;
    this.#last = state?.[0] ?? NaN;
    this.#meanStep = state?.[1] ?? 0;
    this.#before = state?.[2] ?? 0;
    this.#plateau = state?.[3] ?? 0;
  }

  /** Valid after the first `add`. */
  get state(): StepFilterState {
    return [this.#last, this.#meanStep, this.#before, this.#plateau];
  }

  /** Returns the sample, or its replacement. */
  add(value: number): number {
    const last = this.#last;
    const step = Math.abs(value - last);
    this.#last = value;
    if (this.#plateau > 0) return this.#addAfterJump(value, step);
    if (this.#meanStep === 0 && step < MAX_RESOLUTION_JUMPS * this.#minJump) this.#meanStep = step;
    else if (step > JUMP_STEPS * this.#meanStep && step > this.#minJump) {
      this.#before = last;
      this.#plateau = 1;
    } else if (step > 0) this.#meanStep += (step - this.#meanStep) / MEAN_STEP_SAMPLES;
    return value;
  }

  #addAfterJump(value: number, step: number): number {
    if (step === 0) return this.#before;
    const height = Math.abs(value - this.#before);
    if (step > Math.max(PLATEAU_STEPS * this.#meanStep, height / 100) || height < step) {
      // Ground motion, or the end of a fill. The return from a fill says nothing about the noise.
      this.#meanStep += (Math.min(step, Math.max(height, this.#minJump)) - this.#meanStep) / MEAN_STEP_SAMPLES;
      this.#plateau = 0;
      return value;
    }
    this.#plateau += 1;
    if (this.#plateau < OFFSET_SAMPLES) return this.#before;
    this.offsetChange += value - this.#before;
    this.#plateau = 0;
    return value;
  }
}
