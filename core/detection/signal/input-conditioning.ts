import { StepFilter, type StepFilterState } from '../../seismology/step-filter.ts';
import { HighPassFilter, type HighPassState } from './high-pass.ts';

/** Checkpointed state of one metric's input filter. */
export interface InputFilterState {
  /** The last accepted value. */
  readonly value: number;
  /** The last sample was rejected as a possible spike. */
  readonly doubted?: boolean | undefined;
  /** State of the high-pass filter, if the rule has one. */
  readonly passed?: HighPassState | undefined;
  /** State of the step filter, if the rule has one. */
  readonly steps?: StepFilterState | undefined;
}

/**
 * Removes single-sample spikes from one metric, then applies the optional high-pass, which would turn a spike into a
 * lasting oscillation. A large step is accepted once the next sample confirms it. A median filter would do the same,
 * but delay every sample.
 */
export class InputFilter {
  readonly #cutOffHz: number | undefined;
  /** NaN before the first sample, which is therefore never rejected. */
  #value = NaN;
  #isRejected: boolean;
  #highPass: HighPassFilter | undefined;
  readonly #steps: StepFilter | undefined;

  /** @param stepNoiseFloor if given, steps in the offset that stand out from this noise are removed first */
  constructor(cutOffHz: number | undefined, state: InputFilterState | undefined, stepNoiseFloor?: number) {
    this.#steps = stepNoiseFloor === undefined ? undefined : new StepFilter(stepNoiseFloor, state?.steps);
    this.#cutOffHz = cutOffHz;
    this.#value = state?.value ?? NaN;
    this.#isRejected = state?.doubted === true;
    this.#highPass = cutOffHz === undefined ? undefined : state?.passed && new HighPassFilter(cutOffHz, state.passed);
  }

  get state(): InputFilterState {
    const value = this.#value;
    const passed = this.#highPass?.state;
    const steps = this.#steps?.state;
    if (steps !== undefined)
      return this.#isRejected ? { value, doubted: true, passed, steps } : { value, passed, steps };
    if (!this.#isRejected) return passed === undefined ? { value } : { value, passed };
    return passed === undefined ? { value, doubted: true } : { value, doubted: true, passed };
  }

  /**
   * Filters one sample and returns the output.
   *
   * @param maxStep largest change from the previous sample that is accepted without confirmation
   * @param elapsedS time since the previous sample
   */
  add(given: number, maxStep: number, elapsedS: number): number {
    const value = this.#steps === undefined ? given : this.#removeSteps(this.#steps, given);
    this.#isRejected = !this.#isRejected && Math.abs(value - this.#value) > maxStep;
    if (!this.#isRejected) this.#value = value;
    if (this.#highPass !== undefined) return this.#highPass.add(this.#value, elapsedS);
    if (this.#cutOffHz === undefined) return this.#value;
    this.#highPass = new HighPassFilter(this.#cutOffHz, [this.#value, 0, 0]);
    return 0;
  }

  #removeSteps(steps: StepFilter, given: number): number {
    const value = steps.add(given);
    if (steps.offsetChange !== 0) {
      this.#value += steps.offsetChange;
      this.#highPass?.shiftInput(steps.offsetChange);
      steps.offsetChange = 0;
    }
    return value;
  }
}
