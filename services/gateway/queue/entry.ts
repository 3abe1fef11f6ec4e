/** One reading. Keys are short because they are stored in the queue: name, unit, Unix microseconds, value. */
export interface ScalarSeries {
  readonly n: string;
  readonly u: string | null;
  readonly t: number;
  readonly v: number | boolean | string;
  /** See `DecodedReading.raw`. */
  readonly r?: number | undefined;
  /** The gateway repeats a state that the sensor has not sent again. */
  readonly restated?: true | undefined;
}

/** Evenly spaced samples `vi` × 10^`e`, `dt` microseconds apart. */
export interface WaveformSeries {
  readonly n: string;
  readonly u: string | null;
  readonly t: number;
  readonly dt: number;
  readonly e: number;
  readonly vi: readonly number[];
}

export type Series = ScalarSeries | WaveformSeries;

/** Readings of one device that go into the same pack. Later releases must be able to read this format. */
export interface QueueEntry {
  readonly device: string;
  readonly series: readonly Series[];
  /** Must not be sent until it is too late to vote. */
  readonly held?: true;
  /** The run that stamped the times, if its clock was not synchronised yet. */
  readonly run?: string;
  /** Identifies the MQTT delivery, to recognise it if the broker repeats it. */
  readonly receipt?: string;
}

export const seriesLength = (series: Series): number => ('vi' in series ? series.vi.length : 1);

export const seriesEndUs = (series: Series): number =>
  'vi' in series ? series.t + series.dt * (series.vi.length - 1) : series.t;

export const countReadings = (series: readonly Series[]): number =>
  series.reduce((sum, each) => sum + seriesLength(each), 0);

export const newestTimeUs = ({ series }: QueueEntry): number =>
  series.reduce((newest, each) => Math.max(newest, seriesEndUs(each)), 0);
