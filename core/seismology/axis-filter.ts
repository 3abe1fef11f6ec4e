/**
 * Derives acceleration, velocity and displacement from the samples of one accelerometer axis:
 *
 *   despike ▶ high-pass ▶ acceleration ▶ integrate ▶ high-pass ▶ velocity ▶ integrate ▶ high-pass ▶ displacement
 *
 * Each high-pass is a causal two-pole Butterworth in state-variable form, whose band-pass output is the integral of its
 * high-pass output. Results are summed over axes into frames on a fixed time grid, so axes need no common timestamps.
 */

export const MOTION_FRAME_US = 100_000;

/** Motion in one 100 ms frame, summed over the axes, in SI units squared. */
export interface MotionFrame {
  /** Start of the frame, in frames since the Unix epoch. */
  index: number;
  /** Squared peaks. */
  acceleration: number;
  velocity: number;
  displacement: number;
  /** Mean square of the acceleration. */
  energy: number;
  /** Squared change of the static offset, which is gravity. */
  shift: number;
}

/** Filter state of one axis. Mutated in place. */
export interface AxisFilterState {
  timeUs: number;
  /** Velocity and displacement are withheld until this time, while the start-up transient decays. */
  settledUs: number;
  /**
   * Smoothed sample period; 0 at first. Timestamps jump between messages, and an uneven step would add a false
   * velocity.
   */
  periodS: number;
  /** The newest sample. It is filtered one sample later, when it is known whether it was a spike. */
  held: number;
  accepted: number;
  meanStep: number;
  offset: number;
  /** Band-pass and low-pass state of each of the three filters. */
  integrators: [number, number, number, number, number, number];
  /**
   * Accumulators of the unfinished frame: peak acceleration, velocity and displacement, sum of squares, number of
   * samples.
   */
  partial: [number, number, number, number, number];
}

/** The 3 s corner of the Virtual Seismologist's displacement, radians per second. */
const CORNER = (2 * Math.PI) / 3;
/** A longer gap restarts the integration. */
const MAX_GAP_US = 500_000;
/** Messages of a device whose real sample rate is above the nominal one overlap a little. */
const MAX_OVERLAP_US = 200_000;
/** A larger step back in time is a clock correction, not a retransmission. */
const CLOCK_STEP_US = 10e6;
const SETTLE_US = 3e6;
const OFFSET_WINDOW_FRAMES = 300;
/**
 * Spike thresholds, as multiples of the mean sample-to-sample difference: the minimum height, and how close the next
 * sample must be to the previous one.
 * Strict, because removing a real sample would add a false velocity.
 */
const SPIKE_STEPS = 30;
const SPIKE_RETURN_STEPS = 4;

/** @param values the first samples, m/s² */
export function initialAxisFilterState(timeUs: number, values: Float64Array): AxisFilterState {
  const offset = values.reduce((sum, value) => sum + value, 0) / values.length;
  return {
    timeUs: timeUs - 1,
    settledUs: timeUs + SETTLE_US,
    periodS: 0,
    held: offset,
    accepted: offset,
    meanStep: 0,
    offset,
    integrators: [0, offset, 0, 0, 0, 0],
    partial: [0, 0, 0, 0, 0],
  };
}

/** Resets the integrators. After a tilt, the current static acceleration becomes the offset. */
export function resetAxisFilter(axis: AxisFilterState, hasTilted = false): void {
  if (hasTilted) axis.offset = axis.integrators[1];
  axis.integrators = [0, axis.offset, 0, 0, 0, 0];
  axis.partial = [0, 0, 0, 0, 0];
  axis.settledUs = axis.timeUs + SETTLE_US;
}

/** Whether a sample at this time is too far from the previous one to continue the axis. */
export function isSampleTimeJump(axis: AxisFilterState, timeUs: number): boolean {
  return Math.abs(timeUs - axis.timeUs) > CLOCK_STEP_US;
}

/**
 * Filters samples, and adds each frame that they complete to `frames`, which stays sorted.
 *
 * @param timesUs ascending
 * @param values  m/s²
 */
export function filterAxisSamples(
  axis: AxisFilterState,
  timesUs: Float64Array,
  values: Float64Array,
  frames: MotionFrame[],
): void {
  if ((timesUs[timesUs.length - 1] ?? 0) <= axis.timeUs) return;
  const earliestUs = axis.timeUs - MAX_OVERLAP_US;
  let next = 0;
  while ((timesUs[next] ?? 0) < earliestUs) next += 1;
  while (next < timesUs.length) {
    const timeUs = timesUs[next] ?? 0;
    if (Math.floor(timeUs / MOTION_FRAME_US) > Math.floor(axis.timeUs / MOTION_FRAME_US)) closeFrame(axis, frames);
    if (timeUs - axis.timeUs > MAX_GAP_US) {
      axis.timeUs = timeUs;
      resetAxisFilter(axis);
    }
    next = filterFrame(axis, timesUs, values, next);
  }
}

/**
 * Filters the samples from index `from` to the end of their frame, and returns the next index. This is the hottest loop
 * of detection, so the state lives in local variables and the three filter stages are unrolled.
 */
function filterFrame(axis: AxisFilterState, timesUs: Float64Array, values: Float64Array, from: number): number {
  const { integrators, partial } = axis;
  let { timeUs: lastUs, periodS, held, accepted, meanStep } = axis;
  let { 0: band1, 1: low1, 2: band2, 3: low2, 4: band3, 5: low3 } = integrators;
  let { 0: peak1, 1: peak2, 2: peak3, 3: squares } = partial;
  const endUs = (Math.floor(Math.max(timesUs[from] ?? 0, lastUs) / MOTION_FRAME_US) + 1) * MOTION_FRAME_US;
  let next = from;
  do {
    const elapsedUs = (timesUs[next] ?? 0) - lastUs;
    if (elapsedUs > 0) lastUs = timesUs[next] ?? 0;
    if (elapsedUs > 1) {
      const elapsedS = elapsedUs / 1e6;
      periodS = periodS === 0 ? elapsedS : periodS + (Math.min(elapsedS, 3 * periodS) - periodS) / 32;
    }

    // The held sample is accepted unless the new one shows that it was a spike.
    const value = values[next] ?? 0;
    const step = Math.abs(held - accepted);
    if (step <= SPIKE_STEPS * meanStep || Math.abs(value - accepted) > SPIKE_RETURN_STEPS * meanStep) {
      meanStep += (step - meanStep) / 16;
      accepted = held;
    }
    held = value;

    const gain = (CORNER * periodS) / 2;
    const feedback = Math.SQRT2 + gain;
    const scale = 1 / (1 + gain * feedback);
    const acceleration = (accepted - feedback * band1 - low1) * scale;
    const passed1 = gain * acceleration + band1;
    band1 = passed1 + gain * acceleration;
    low1 += 2 * gain * passed1;
    const velocity = (passed1 / CORNER - feedback * band2 - low2) * scale;
    const passed2 = gain * velocity + band2;
    band2 = passed2 + gain * velocity;
    low2 += 2 * gain * passed2;
    const displacement = (passed2 / CORNER - feedback * band3 - low3) * scale;
    const passed3 = gain * displacement + band3;
    band3 = passed3 + gain * displacement;
    low3 += 2 * gain * passed3;

    if (Math.abs(acceleration) > peak1) peak1 = Math.abs(acceleration);
    if (Math.abs(velocity) > peak2) peak2 = Math.abs(velocity);
    if (Math.abs(displacement) > peak3) peak3 = Math.abs(displacement);
    squares += acceleration * acceleration;
    next += 1;
  } while (next < timesUs.length && (timesUs[next] ?? 0) < endUs);
  axis.timeUs = lastUs;
  axis.periodS = periodS;
  axis.held = held;
  axis.accepted = accepted;
  axis.meanStep = meanStep;
  axis.integrators = [band1, low1, band2, low2, band3, low3];
  axis.partial = [peak1, peak2, peak3, squares, partial[4] + next - from];
  return next;
}

function closeFrame(axis: AxisFilterState, frames: MotionFrame[]): void {
  const { partial } = axis;
  if (partial[4] === 0) return;
  const frame = frameAt(frames, Math.floor(axis.timeUs / MOTION_FRAME_US));
  const shift = axis.integrators[1] - axis.offset;
  axis.offset += shift / OFFSET_WINDOW_FRAMES;
  frame.acceleration += partial[0] ** 2;
  frame.energy += partial[3] / partial[4];
  if (axis.timeUs >= axis.settledUs) {
    frame.velocity += partial[1] ** 2;
    frame.displacement += partial[2] ** 2;
    frame.shift += shift ** 2;
  } else axis.offset = axis.integrators[1];
  axis.partial = [0, 0, 0, 0, 0];
}

function frameAt(frames: MotionFrame[], index: number): MotionFrame {
  let at = frames.length;
  while (at > 0 && (frames[at - 1]?.index ?? 0) >= index) at -= 1;
  const known = frames[at];
  if (known?.index === index) return known;
  const frame = { index, acceleration: 0, velocity: 0, displacement: 0, energy: 0, shift: 0 };
  if (known === undefined) frames.push(frame);
  else frames.splice(at, 0, frame);
  return frame;
}
