/** Checkpointed state of a high-pass filter: the last input, and the last outputs of its two stages. */
export type HighPassState = readonly [input: number, once: number, twice: number];

/** Two first-order high-pass filters in series (12 dB per octave), for samples that need not be evenly spaced. */
export class HighPassFilter {
  readonly #timeConstantS: number = NaN;
  #input = NaN;
  #once = NaN;
  #twice = NaN;
  /** The decay factor is recomputed only when the sample interval changes. */
  #elapsedS = NaN;
  #decay = NaN;

  constructor(cutOffHz: number, state: HighPassState) {
    this.#timeConstantS = 1 / (2 * Math.PI * cutOffHz);
    this.#input = state[0];
    this.#once = state[1];
    this.#twice = state[2];
  }

  get state(): HighPassState {
    return [this.#input, this.#once, this.#twice];
  }

  /** Compensates for a change in the input's offset, so that it causes no output. */
  shiftInput(change: number): void {
    this.#input += change;
  }

  /** Filters one sample, taken `elapsedS` after the previous one, and returns the output. */
  add(input: number, elapsedS: number): number {
    if (elapsedS !== this.#elapsedS) {
      this.#elapsedS = elapsedS;
      this.#decay = this.#timeConstantS / (this.#timeConstantS + elapsedS);
    }
    const once = this.#decay * (this.#once + input - this.#input);
    this.#twice = this.#decay * (this.#twice + once - this.#once);
    this.#input = input;
    this.#once = once;
    return this.#twice;
  }
}
