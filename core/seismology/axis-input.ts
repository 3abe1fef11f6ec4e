/** Prepares the samples of one axis for the motion filters: removes steps, and finds gaps and dropouts. */
import { StepFilter, type StepFilterState } from './step-filter.ts';

/** Mutated in place. Times are Unix microseconds. */
export interface AxisInputState {
  steps?: StepFilterState | undefined;
  /** Sum of the steps in the offset, which is subtracted from every sample. */
  offsetChange: number;
  /** Time of the newest sample. */
  timeUs: number;
  /** The newest output that differed from the one before it, and its time. */
  value: number;
  changedUs: number;
  /** Moving share of the samples up to `changedUs` that differed from the one before. */
  changedShare: number;
  /** Samples since `changedUs`. */
  repeats: number;
  /** Time of the first sample, or of the first one after the latest gap or dropout. */
  resumedUs: number;
}

/** An onset in a shorter gap, such as one lost message, is still timed well enough. */
const MIN_GAP_US = 2e6;
/**
 * A run of identical samples is a dropout only if most samples before it differed, because a coarse sensor at rest
 * repeats its value. Such a sensor also changes constantly while a truck passes, so a very long run counts as rest.
 */
const DROPOUT = { minChangedShare: 0.5, shareSamples: 256, maxUs: 60e6 };
/** A constant this far from the signal is a fill, however coarse the sensor. */
const MIN_FILL_M_S2 = 0.2;

export function initialAxisInputState(timeUs: number): AxisInputState {
  return { offsetChange: 0, timeUs, value: 0, changedUs: timeUs, changedShare: 0, repeats: 0, resumedUs: timeUs };
}

/** Whether the axis has been repeating one value for longer than a working sensor would. */
export function isInDropout({ timeUs, changedUs, changedShare }: AxisInputState): boolean {
  return isDropout(timeUs - changedUs, changedShare);
}

const isDropout = (flatUs: number, changedShare: number): boolean =>
  flatUs > MIN_GAP_US && flatUs < DROPOUT.maxUs && changedShare > DROPOUT.minChangedShare;

let output = new Float64Array(256);

/** Returns the samples without steps, at the same indices. Valid until the next call. */
export function prepareAxisSamples(
  state: AxisInputState,
  timesUs: Float64Array,
  values: Float64Array,
  noiseFloor: number,
): Float64Array {
  if (output.length < values.length) output = new Float64Array(2 * values.length);
  const prepared = output;
  const steps = new StepFilter(noiseFloor, state.steps);
  steps.offsetChange = state.offsetChange;
  let { timeUs: lastUs, value: last, changedUs, changedShare, repeats } = state;
  for (let index = 0; index < values.length; index += 1) {
    const timeUs = timesUs[index] ?? 0;
    const given = values[index] ?? 0;
    const value = steps.add(given) - steps.offsetChange;
    prepared[index] = value;
    if (timeUs - lastUs > MIN_GAP_US) state.resumedUs = timeUs;
    lastUs = timeUs;
    if (value === last) {
      repeats += 1;
      if (Math.abs(given - steps.offsetChange - value) > MIN_FILL_M_S2) changedShare = 1;
      continue;
    }
    if (repeats > 0) {
      if (isDropout(timeUs - changedUs, changedShare)) state.resumedUs = timeUs;
      changedShare *= Math.max(0, 1 - repeats / DROPOUT.shareSamples);
      repeats = 0;
    }
    changedShare += (1 - changedShare) / DROPOUT.shareSamples;
    changedUs = timeUs;
    last = value;
  }
  state.steps = steps.state;
  state.offsetChange = steps.offsetChange;
  state.timeUs = lastUs;
  state.value = last;
  state.changedUs = changedUs;
  state.changedShare = changedShare;
  state.repeats = repeats;
  return prepared;
}
