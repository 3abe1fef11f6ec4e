import { HighPassFilter, type HighPassState } from './high-pass.ts';

/** Checkpointed state of one metric's input filter. */
export interface InputFilterState {
  /** The last accepted value. */
  readonly value: number;
  /** The last sample was rejected as a possible spike. */
  readonly doubted?: boolean | undefined;
  /** State of the high-pass filter, if the rule has one. */
  readonly passed?: HighPassState | undefined;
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

  constructor(cutOffHz: number | undefined, state: InputFilterState | undefined) {
    this.#cutOffHz = cutOffHz;
    this.#value = state?.value ?? NaN;
    this.#isRejected = state?.doubted === true;
    this.#highPass = cutOffHz === undefined ? undefined : state?.passed && new HighPassFilter(cutOffHz, state.passed);
  }

  get state(): InputFilterState {
    const value = this.#value;
    const passed = this.#highPass?.state;
    if (!this.#isRejected) return passed === undefined ? { value } : { value, passed };
    return passed === undefined ? { value, doubted: true } : { value, doubted: true, passed };
  }

  /**
   * Filters one sample and returns the output.
   *
   * @param maxStep largest change from the previous sample that is accepted without confirmation
   * @param elapsedS time since the previous sample
   */
  add(value: number, maxStep: number, elapsedS: number): number {
    this.#isRejected = !this.#isRejected && Math.abs(value - this.#value) > maxStep;
    if (!this.#isRejected) this.#value = value;
    if (this.#highPass !== undefined) return this.#highPass.add(this.#value, elapsedS);
    if (this.#cutOffHz === undefined) return this.#value;
    this.#highPass = new HighPassFilter(this.#cutOffHz, [this.#value, 0, 0]);
    return 0;
  }
}
