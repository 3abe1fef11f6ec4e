/**
 * Tracks one station's frames: its noise level, bursts of motion, and the arrivals within a burst.
 *
 * A burst begins with a trigger, a sharp onset, a slow rise above the noise or strong motion, and ends when the motion
 * is back at the noise level. Onsets are picked against the preceding few seconds, so that an arrival is detected in
 * the coda of another, where a trigger rule's long window is saturated.
 */
import { MOTION_FRAME_US, type MotionFrame } from './axis-filter.ts';
import { followEnvelope, type Envelope } from './envelope.ts';
import { followsMissedOnset, isOnsetMissed } from './missed-onset.ts';
import {
  maxPeakMotion,
  zeroPeakMotion,
  predominantFrequencyHz,
  updatePeakMotion,
  type MotionSinceOnset,
  type MotionReport,
  type OneSecondMotion,
  type PeakGroundMotion,
  type StrongMotion,
} from './motion.ts';
import { intensityUnlessImpact, MAX_FREQUENCY_HZ, sustainedIntensity } from './strong-motion.ts';

export interface PhasePickerSettings {
  /** In m/s². */
  readonly noiseFloor: number;
  /** After a start or a burst the rule is insensitive for this long. */
  readonly warmUpS: number;
  /** Whether the picker may emit triggers of its own. False for rules with a fixed threshold. */
  readonly canPick: boolean;
}

/** Mutated in place. Times are Unix microseconds. */
export interface MotionTrackerState {
  /**
   * Time of the start, or of the end of the last burst with a sharp onset. The rule's long window needs time to recover
   * after either.
   */
  disturbedUs: number;
  untilUs: number;
  shortEnergy: number;
  isArmed: boolean;
  /** When the energy began to rise above the background. */
  riseUs?: number | undefined;
  /** Accumulators of the unfinished second, with sums in place of the means. */
  current: PeakGroundMotion & { energy: number; logEnergy: number; shift: number; frames: number };
  /** The last completed seconds, oldest first. */
  seconds: OneSecondMotion[];
  noise?: (PeakGroundMotion & { energy: number }) | undefined;
  tiltedUs?: number | undefined;
  /** End of the latest second of sustained strong motion. */
  shakenUs?: number | undefined;
  /** Start of the data, or end of its latest gap. */
  resumedUs?: number | undefined;
  envelope?: Envelope | undefined;
  burst?: Burst | undefined;
}

interface Burst extends MotionSinceOnset {
  whole: MotionSinceOnset;
  /** Peak velocity in the burst's first second, or when the burst was first detected. */
  firstVelocity: number;
  isPick: boolean;
  recent: PeakGroundMotion;
  intensity: number;
  reportedUs: number;
  strong?: StrongMotion | undefined;
  fault?: MotionReport['fault'];
  resumedUs?: MotionReport['resumedUs'];
  isOver: boolean;
}

const SECOND_US = 1e6;
const SHORT_WINDOW_FRAMES = 5;
/** The newest second may contain the start of an arrival; the three before it are the background. */
const HISTORY_SECONDS = 4;
/** Ratios of energy to the background that make a pick, and that mark the start of its rise (the onset). */
const PICK_RATIO = 7;
const RISE_RATIO = 2;
/** No new pick for this long, until the background includes the previous arrival. */
const PICK_HOLD_OFF_US = 3e6;
/** The rule's long window forgets a factor of e in each of its lengths, so strong motion saturates it for this many. */
const SATURATED_WINDOWS = 12;
/** Ratios of energy to the noise that begin and end a burst without an onset. */
const BURST_RATIO = 3;
const QUIET_RATIO = 1.5;
/** The noise level follows a quieter site quickly and a louder one slowly, so that an earthquake barely raises it. */
const NOISE_FALL_S = 10;
const NOISE_RISE_S = 60;
const MAX_NOISE_STEP = 3;
/** Ends a burst eventually, so that running machinery is not reported forever. */
const MAX_BURST_US = 180e6;
/** A knock decays within this time, to this fraction of its energy. An earthquake's P wave lasts until the S wave. */
const KNOCK_US = 4e6;
const KNOCK_DECAY = 1 / 200;
/** After an impact, the high-pass filters ring below this frequency. */
const FILTER_RINGING_HZ = 1;
/** A tilt is a static shift of about 0.6° that also exceeds the shaking: ground motion has no static component. */
const TILT_M_S2 = 0.1;
const TILT_OVER_SHAKING = 2;
/** A sensor that tilts is being handled, so its motion is distrusted for this long. */
const TILT_HOLD_US = 20e6;
/** Duration of the early part of an arrival. */
const EARLY_US = 2e6;
/** Minimum ratio of an S wave's velocity to its P wave's. */
const GROWTH = 2;
/** Report intervals. The shorter applies just after an onset, when the magnitude changes fastest. */
const REPORT_US = 900_000;
const EARLY_REPORT_US = 200_000;

export function initialMotionTrackerState(timeUs: number): MotionTrackerState {
  return { disturbedUs: timeUs, untilUs: timeUs, shortEnergy: 0, isArmed: false, current: emptySecond(), seconds: [] };
}

const emptySecond = (): MotionTrackerState['current'] => ({
  acceleration: 0,
  velocity: 0,
  displacement: 0,
  energy: 0,
  logEnergy: 0,
  shift: 0,
  frames: 0,
});

export function trackMotionFrame(state: MotionTrackerState, frame: MotionFrame, settings: PhasePickerSettings): void {
  const timeUs = frame.index * MOTION_FRAME_US;
  if (Math.floor(timeUs / SECOND_US) > Math.floor((state.untilUs - 1) / SECOND_US)) closeSecond(state, settings);
  state.untilUs = timeUs + MOTION_FRAME_US;
  const peaks = {
    acceleration: Math.sqrt(frame.acceleration),
    velocity: Math.sqrt(frame.velocity),
    displacement: Math.sqrt(frame.displacement),
  };
  const { current } = state;
  updatePeakMotion(current, peaks);
  current.energy += frame.energy;
  current.logEnergy += Math.log(frame.energy + Number.EPSILON);
  current.shift = frame.shift;
  current.frames += 1;
  state.shortEnergy += (frame.energy - state.shortEnergy) / SHORT_WINDOW_FRAMES;
  pick(state, timeUs, settings);
  if (state.burst !== undefined) {
    updatePeakMotion(state.burst.recent, peaks);
    updatePeakMotion(state.burst.peak, peaks);
    updatePeakMotion(state.burst.whole.peak, peaks);
    const isFirstMotion = state.burst.firstVelocity === 0 || timeUs - state.burst.whole.onsetUs < SECOND_US;
    if (isFirstMotion) state.burst.firstVelocity = state.burst.whole.peak.velocity;
  }
}

/**
 * Records that the trigger rule has fired. A pick of the same arrival is dropped, so that the station does not vote
 * twice.
 */
export function recordTrigger(state: MotionTrackerState, onsetUs: number): void {
  const { burst } = state;
  const isSameArrival = burst !== undefined && !burst.isOver && onsetUs - burst.onsetUs < PICK_HOLD_OFF_US;
  if (isSameArrival && burst.isSharp) burst.isPick = false;
  else beginArrival(state, onsetUs, true);
}

/** Undefined while the station is quiet or no report is due. */
export function pollMotionReport(state: MotionTrackerState, isForced: boolean): MotionReport | undefined {
  const { burst, untilUs } = state;
  if (burst === undefined) return undefined;
  const { onsetUs, isSharp, isPick, recent, peak, background, whole, intensity, strong, fault, isOver } = burst;
  const intervalUs = untilUs - onsetUs < EARLY_US ? EARLY_REPORT_US : REPORT_US;
  if (!isForced && !isPick && !isOver && untilUs - burst.reportedUs < intervalUs) return undefined;
  if (isOver && isSharp) state.disturbedUs = untilUs;
  state.envelope = followEnvelope(state.envelope, recent.acceleration, untilUs);
  state.burst = isOver
    ? undefined
    : { ...burst, isPick: false, recent: zeroPeakMotion(), intensity: 0, reportedUs: untilUs };
  return {
    untilUs,
    onsetUs,
    isSharp,
    isPick,
    recent,
    peak: { ...peak },
    background,
    whole: { ...whole, peak: { ...whole.peak } },
    intensity,
    strong,
    fault,
    resumedUs: burst.resumedUs,
    renewedUs: state.envelope.renewedUs,
  };
}

function pick(state: MotionTrackerState, timeUs: number, { noiseFloor, warmUpS, canPick }: PhasePickerSettings): void {
  const { seconds, burst, shortEnergy } = state;
  if (seconds.length < HISTORY_SECONDS) return;
  let background = 0;
  for (let i = 0; i < HISTORY_SECONDS - 1; i += 1) background += (seconds[i]?.energy ?? 0) / (HISTORY_SECONDS - 1);
  const ratio = shortEnergy / Math.max(background, noiseFloor ** 2);
  state.riseUs = ratio < RISE_RATIO ? undefined : (state.riseUs ?? timeUs);
  // Motion that was already rising when the picker started has no onset.
  state.isArmed ||= state.riseUs === undefined;
  if (ratio < PICK_RATIO || state.riseUs === undefined || !state.isArmed) return;
  if (burst?.isSharp === true && state.riseUs - burst.onsetUs < PICK_HOLD_OFF_US) return;
  const isRuleBlind = mayRuleMiss(state, state.riseUs, warmUpS);
  const arrival = beginArrival(state, state.riseUs, true);
  arrival.isPick = canPick && isRuleBlind && !isTilted(state) && arrival.resumedUs === undefined;
}

/** Whether the trigger rule may not fire on an onset, so that the picker has to vote in its place. */
function mayRuleMiss(state: MotionTrackerState, onsetUs: number, warmUpS: number): boolean {
  const { burst, disturbedUs, shakenUs = -Infinity } = state;
  // The rule misses any rise that began during its warm-up. Its timing differs slightly, so the two overlap by a second.
  const isWarmingUp = onsetUs - disturbedUs < (warmUpS + 1) * SECOND_US;
  const isSaturated = onsetUs - shakenUs < SATURATED_WINDOWS * warmUpS * SECOND_US;
  return burst?.isSharp === true || isWarmingUp || isSaturated;
}

function beginArrival(state: MotionTrackerState, onsetUs: number, isSharp: boolean): Burst {
  const before = state.burst?.isOver === false ? state.burst : undefined;
  const background = maxPeakMotion(state.seconds.slice(0, HISTORY_SECONDS - 1));
  const arrival = (): MotionSinceOnset => ({ onsetUs, isSharp, peak: maxPeakMotion([state.current]), background });
  const isFirst = before === undefined || (!before.whole.isSharp && onsetUs - before.whole.onsetUs < PICK_HOLD_OFF_US);
  // Only the first arrival after a gap can have been under way: the background of a later one is that arrival.
  const gapEndUs = state.resumedUs ?? -Infinity;
  const isMissed = (before === undefined || before.onsetUs < gapEndUs) && isOnsetMissed(arrival(), gapEndUs);
  // Thunder or traffic at the end of a gap must not cost the station its next onset.
  const wasSeismic =
    before !== undefined &&
    !(predominantFrequencyHz(before.whole.peak) > MAX_FREQUENCY_HZ && before.whole.peak.velocity > 0);
  const resumedUs = isMissed ? gapEndUs : wasSeismic ? before.resumedUs : undefined;
  state.burst = {
    ...arrival(),
    whole: isFirst ? arrival() : before.whole,
    firstVelocity: before?.firstVelocity ?? 0,
    isPick: false,
    recent: before?.recent ?? zeroPeakMotion(),
    intensity: before?.intensity ?? 0,
    reportedUs: 0,
    strong: before?.strong,
    fault: isTilted(state) ? 'tilt' : undefined,
    resumedUs: followsMissedOnset(onsetUs, resumedUs ?? -Infinity) ? resumedUs : undefined,
    isOver: false,
  };
  return state.burst;
}

function isTilted({ tiltedUs, untilUs }: MotionTrackerState): boolean {
  return tiltedUs !== undefined && untilUs - tiltedUs < TILT_HOLD_US;
}

function closeSecond(state: MotionTrackerState, { noiseFloor }: PhasePickerSettings): void {
  const sums = state.current;
  const { acceleration, velocity, displacement, frames } = sums;
  if (frames === 0) return;
  state.current = emptySecond();
  const energy = sums.energy / frames;
  const continuity = Math.exp(sums.logEnergy / frames) / (energy + Number.EPSILON);
  const second = { acceleration, velocity, displacement, energy, continuity };
  const previous = state.seconds.at(-1) ?? second;
  if (state.seconds.push(second) > HISTORY_SECONDS) state.seconds.shift();
  if (Math.sqrt(sums.shift) > Math.max(TILT_M_S2, TILT_OVER_SHAKING * acceleration)) {
    state.tiltedUs = state.untilUs;
    if (state.burst !== undefined) state.burst.fault = 'tilt';
  }
  const noise = updateNoise(state, second);
  const overNoise = (choose: typeof Math.min): number =>
    choose(energy, previous.energy) / Math.max(noise.energy, noiseFloor ** 2);
  const intensity = isTilted(state) ? undefined : sustainedIntensity(state.seconds, noise);
  if (intensity !== undefined) state.shakenUs = state.untilUs;
  // The seconds just after a burst still contain its tail.
  const hasEmerged = overNoise(Math.min) >= BURST_RATIO && state.untilUs - state.disturbedUs > EARLY_US;
  if (state.burst === undefined && intensity === undefined && !hasEmerged) return;
  const burst = state.burst ?? beginArrival(state, state.untilUs - EARLY_US, false);
  const sinceOnsetUs = state.untilUs - burst.onsetUs;
  burst.intensity = Math.max(burst.intensity, intensityUnlessImpact(second));
  burst.strong =
    intensity === undefined
      ? undefined
      : {
          sinceUs: burst.strong?.sinceUs ?? state.untilUs,
          intensity,
          peakIntensity: Math.max(intensity, burst.strong?.peakIntensity ?? 0),
          hasGrown: burst.whole.peak.velocity > GROWTH * burst.firstVelocity && burst.firstVelocity > 0,
        };
  const isQuiet = energy < QUIET_RATIO * Math.max(noise.energy, noiseFloor ** 2);
  const hasStopped = isQuiet || predominantFrequencyHz(second) < FILTER_RINGING_HZ;
  if (hasStopped && sinceOnsetUs < KNOCK_US && energy < KNOCK_DECAY * burst.peak.acceleration ** 2) {
    burst.fault ??= 'knock';
    burst.isOver = true;
  }
  if (intensity === undefined && sinceOnsetUs > KNOCK_US && overNoise(Math.max) < QUIET_RATIO) burst.isOver = true;
  if (intensity === undefined && sinceOnsetUs > MAX_BURST_US) {
    burst.isOver = true;
    state.noise = { acceleration, velocity, displacement, energy };
  }
}

function updateNoise(state: MotionTrackerState, second: OneSecondMotion): NonNullable<MotionTrackerState['noise']> {
  const { acceleration, velocity, displacement, energy } = second;
  // Data usually start partway through a second, so the first one may have only a few samples. A level taken from them
  // can be several times too low, which makes noise look like motion. Replace it with that of the next, complete second.
  if (state.noise === undefined || state.seconds.length === 2) {
    state.noise = { acceleration, velocity, displacement, energy };
  }
  const { noise } = state;
  noise.acceleration = nextNoiseLevel(noise.acceleration, acceleration);
  noise.velocity = nextNoiseLevel(noise.velocity, velocity);
  noise.displacement = nextNoiseLevel(noise.displacement, displacement);
  noise.energy = nextNoiseLevel(noise.energy, energy);
  return noise;
}

function nextNoiseLevel(level: number, measured: number): number {
  // Velocity and displacement are 0 until the filters have settled.
  if (level === 0) return measured;
  const change = Math.min(measured, MAX_NOISE_STEP * level) - level;
  return measured > 0 ? level + change / (change < 0 ? NOISE_FALL_S : NOISE_RISE_S) : level;
}
