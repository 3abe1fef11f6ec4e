/** A wave that spreads from a point below ground in two phases, like an earthquake's P and S waves. */
export interface WaveVelocityModel {
  /** Speed of the first phase (P wave), in metres per second. */
  readonly fast_m_s: number;
  /** Speed of the slower, stronger phase (S wave), in metres per second. */
  readonly slow_m_s: number;
  /** Candidate source depths, in metres. */
  readonly depths_m: readonly number[];
}

export interface PlanePoint {
  /** Metres east (`x`) and north (`y`) of a reference position. */
  readonly x: number;
  readonly y: number;
}
