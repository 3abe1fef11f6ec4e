import { filterNext, startHighPass, type HighPassDraft, type HighPassState } from './high-pass.ts';

/** What is known of one metric between two samples. */
export interface InputState {
  /** The newest value that counts. */
  readonly value: number;
  /** The newest one was not believed. */
  readonly doubted?: boolean | undefined;
  readonly passed?: HighPassState | undefined;
}

/** The same, changed in place while many samples follow one another. */
export interface InputDraft {
  value: number;
  doubted: boolean;
  passed: HighPassDraft | undefined;
}

export interface Conditioning {
  /** From one sample to the next that is believed at once. */
  readonly largestStep: number;
  readonly highpass_hz?: number | undefined;
}

/**
 * Takes out single samples that stand alone, and what is slow. A high-pass would turn such a spike into a swing that lasts,
 * hence a large step is believed when the next sample has it too; a median would do the same and hold everything up.
 *
 * @param elapsedS since the sample before
 */
export function conditionInput(
  conditioning: Conditioning,
  before: InputState | undefined,
  value: number,
  elapsedS: number,
): { readonly state: InputState; readonly output: number } {
  const draft = before === undefined ? { value, doubted: false, passed: undefined } : draftInput(before);
  const output = takeInput(conditioning, draft, value, elapsedS);
  return { state: keepInput(draft), output };
}

export function draftInput({ value, doubted = false, passed }: InputState): InputDraft {
  return { value, doubted, passed: passed && [...passed] };
}

export function keepInput({ value, doubted, passed }: InputDraft): InputState {
  if (!doubted) return passed === undefined ? { value } : { value, passed };
  return passed === undefined ? { value, doubted } : { value, doubted, passed };
}

/** The same as conditionInput, of which it answers the output. */
export function takeInput(
  { largestStep, highpass_hz: cutOffHz }: Conditioning,
  draft: InputDraft,
  value: number,
  elapsedS: number,
): number {
  draft.doubted = !draft.doubted && Math.abs(value - draft.value) > largestStep;
  if (!draft.doubted) draft.value = value;
  if (cutOffHz === undefined) {
    draft.passed = undefined;
    return draft.value;
  }
  if (draft.passed !== undefined) return filterNext(cutOffHz, draft.passed, draft.value, elapsedS);
  draft.passed = startHighPass(draft.value);
  return 0;
}
