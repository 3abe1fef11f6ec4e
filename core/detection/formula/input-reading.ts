/** A calibrated reading, in the unit that its metric is stored in. A switch is 1 or 0. */
export interface InputReading {
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly value: number;
  readonly unit?: string | undefined;
}

export interface MetricReading extends InputReading {
  readonly metric: string;
}
