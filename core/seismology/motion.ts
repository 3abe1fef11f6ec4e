/** Peak ground motion, as the length of the three-axis vector: m/s², m/s and m. */
export interface PeakGroundMotion {
  acceleration: number;
  velocity: number;
  displacement: number;
}

/** One second of a station's motion. */
export interface OneSecondMotion extends PeakGroundMotion {
  /** Mean square of the acceleration. */
  energy: number;
  /** Geometric over arithmetic mean of the frame energies: near 1 for continuous motion, near 0 for impacts. */
  continuity: number;
}

export interface StrongMotion {
  /** Start of the strong motion, Unix microseconds. */
  sinceUs: number;
  /** Intensity (MMI) that was reached in each of the last few seconds. */
  intensity: number;
  /** Highest sustained intensity since `sinceUs`. */
  peakIntensity: number;
  /** The motion is much stronger than at its start, as an S wave is after its P wave. */
  hasGrown: boolean;
}

/** Motion from an onset until now. */
export interface MotionSinceOnset {
  /** Unix microseconds. */
  onsetUs: number;
  /** The onset is abrupt enough to be timed. Otherwise `onsetUs` is when the motion emerged from the noise. */
  isSharp: boolean;
  peak: PeakGroundMotion;
  /** Peaks in the seconds before the onset: noise, or the coda of an earlier arrival. */
  background: PeakGroundMotion;
}

/**
 * A station's report, sent about once a second while it moves. The inherited fields describe its latest arrival. Times
 * are by the station's clock.
 */
export interface MotionReport extends Readonly<MotionSinceOnset> {
  readonly untilUs: number;
  /**
   * The onset is new and sharp, and occurred while the trigger rule could not fire, so it counts as a trigger itself.
   */
  readonly isPick: boolean;
  /** Peaks since the previous report. */
  readonly recent: PeakGroundMotion;
  /** The whole burst of motion, of which the latest arrival is the last part. */
  readonly whole: MotionSinceOnset;
  /** Highest intensity (MMI) of any second of continuous motion since the previous report. Impacts do not raise it. */
  readonly intensity: number;
  readonly strong?: StrongMotion | undefined;
  /** The motion since the onset was not ground motion: the sensor was knocked or tilted. */
  readonly fault?: 'knock' | 'tilt' | undefined;
  /**
   * Set if the station was already moving when its data resumed at this time, after a gap or a restart. The report's
   * onsets are then not those of the earthquake.
   */
  readonly resumedUs?: number | undefined;
  /** When the shaking last began to rise again, after it had died down. */
  readonly renewedUs?: number | undefined;
  /** The sensor clipped or lacked an axis during this burst, so its peaks and intensity may be too low. */
  readonly isLowerBound?: true | undefined;
}

export const predominantFrequencyHz = ({ acceleration, velocity }: PeakGroundMotion): number =>
  acceleration / (2 * Math.PI * velocity);

export const zeroPeakMotion = (): PeakGroundMotion => ({ acceleration: 0, velocity: 0, displacement: 0 });

/** Raises each of `peaks` to at least the value in `to`, in place. */
export function updatePeakMotion(peaks: PeakGroundMotion, to: PeakGroundMotion): PeakGroundMotion {
  if (to.acceleration > peaks.acceleration) peaks.acceleration = to.acceleration;
  if (to.velocity > peaks.velocity) peaks.velocity = to.velocity;
  if (to.displacement > peaks.displacement) peaks.displacement = to.displacement;
  return peaks;
}

export const maxPeakMotion = (all: readonly PeakGroundMotion[]): PeakGroundMotion =>
  all.reduce<PeakGroundMotion>(updatePeakMotion, zeroPeakMotion());
