/** Peak ground motion, as the length of the three-axis vector: m/s², m/s and m. */
export interface Peaks {
  acceleration: number;
  velocity: number;
  displacement: number;
}

/** One second of a station's motion. */
export interface MotionSecond extends Peaks {
  /** Mean square of the acceleration. */
  energy: number;
  /** Geometric over arithmetic mean of the energy of its frames: near 1 for continuous motion, near 0 for blows. */
  continuity: number;
}

export interface StrongMotion {
  /** Unix microseconds. */
  sinceUs: number;
  /** Reached in each of the last seconds (MMI). */
  intensity: number;
  /** The highest since then. */
  peakIntensity: number;
  /** It is much stronger than when the motion began, as an S wave is after its P wave. */
  hasGrown: boolean;
}

/** Motion from an onset until now. */
export interface Arrival {
  /** Unix microseconds. */
  onsetUs: number;
  /** The onset is abrupt enough to be timed. Otherwise it is when the motion emerged from the noise. */
  isSharp: boolean;
  peak: Peaks;
  /** In the seconds before the onset: noise, or the coda of an earlier arrival. */
  background: Peaks;
}

/** What a station reports about once a second while it moves. The inherited fields describe its latest arrival. Times are by its clock. */
export interface MotionReport extends Readonly<Arrival> {
  readonly untilUs: number;
  /** The onset is new and sharp, and came while the trigger rule could not fire: it is a trigger of its own. */
  readonly isPick: boolean;
  /** Since the previous report. */
  readonly recent: Peaks;
  /** The whole stretch of motion, of which the latest arrival is the last part. */
  readonly whole: Arrival;
  /** The highest in any second of continuous motion since the previous report (MMI). A blow does not raise it. */
  readonly intensity: number;
  readonly strong?: StrongMotion | undefined;
  /** The motion since the onset was not the ground's: the sensor was knocked or has tilted. */
  readonly fault?: 'knock' | 'tilt' | undefined;
}

export const predominantFrequencyHz = ({ acceleration, velocity }: Peaks): number =>
  acceleration / (2 * Math.PI * velocity);

export const noPeaks = (): Peaks => ({ acceleration: 0, velocity: 0, displacement: 0 });

/** Raises `peaks` in place. */
export function raisePeaks(peaks: Peaks, to: Peaks): Peaks {
  if (to.acceleration > peaks.acceleration) peaks.acceleration = to.acceleration;
  if (to.velocity > peaks.velocity) peaks.velocity = to.velocity;
  if (to.displacement > peaks.displacement) peaks.displacement = to.displacement;
  return peaks;
}

export const largestPeaks = (all: readonly Peaks[]): Peaks => all.reduce<Peaks>(raisePeaks, noPeaks());
