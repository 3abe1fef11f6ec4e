export interface Quake {
  /** Unix milliseconds. */
  readonly originMs: number;
  readonly lat: number;
  readonly lon: number;
  readonly depthKm: number;
  readonly magnitude: number;
  /** Random seed for the waveform at each site. */
  readonly seed: number;
}

export type QuakeSource = Omit<Quake, 'originMs' | 'seed'>;
