/**
 * Two high-passes of first order behind each other, for samples that need not be evenly spaced: a step dies away, and so does
 * what is slower than the cut-off, by 12 dB an octave.
 */
export type HighPassState = readonly [input: number, once: number, twice: number];

export type HighPassDraft = [input: number, once: number, twice: number];

export const startHighPass = (input: number): HighPassDraft => [input, 0, 0];

/**
 * Changes the state in place.
 *
 * @param elapsedS since the sample before
 * @returns the output
 */
export function filterNext(cutOffHz: number, state: HighPassDraft, input: number, elapsedS: number): number {
  const timeConstantS = 1 / (2 * Math.PI * cutOffHz);
  const kept = timeConstantS / (timeConstantS + elapsedS);
  const [before, onceBefore, twiceBefore] = state;
  const once = kept * (onceBefore + input - before);
  const twice = kept * (twiceBefore + once - onceBefore);
  state[0] = input;
  state[1] = once;
  state[2] = twice;
  return twice;
}
