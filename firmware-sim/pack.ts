/** What an accelerometer measures, in m/s2 along its three axes. */
export const ACCELERATION_METRICS = ['acc_x', 'acc_y', 'acc_z'] as const;
export const ACCELERATION_UNIT = 'm/s2';

export type Vector3 = readonly [x: number, y: number, z: number];

/** The acceleration at one time, Unix microseconds. */
export interface AccelerationSample {
  readonly timeUs: number;
  readonly acceleration: Vector3;
}

/** A reading as the ledger writes it: index into the metrics, Unix microseconds, value. */
export type PackReading = readonly [metricIndex: number, timeUs: number, value: number];

/** How a value is sent: a boolean is 1 or 0, and a text is an index into `texts`. */
export type MetricFormat =
  | { readonly kind: 'number'; readonly unit: string }
  | { readonly kind: 'boolean' }
  | { readonly kind: 'text'; readonly texts: readonly string[] };

/** The readings that a device sends in one message (a SenML pack). */
export interface Pack {
  readonly deviceId: string;
  /** The unit of all metrics, unless the pack has `formats`. */
  readonly unit?: string;
  readonly metrics: readonly string[];
  /** The format of each metric in the pack. */
  readonly formats?: readonly MetricFormat[];
  readonly readings: readonly PackReading[];
  /** Whether to send one compact waveform record per metric instead of one record per reading. */
  readonly isCompact?: boolean;
}

/** Builds a pack with three readings per sample, truncated to `maxReadings`. */
export function createAccelerationPack(
  deviceId: string,
  samples: readonly AccelerationSample[],
  maxReadings?: number,
): Pack {
  const readings = samples.flatMap(({ timeUs, acceleration }) =>
    acceleration.map((value, metricIndex): PackReading => [metricIndex, timeUs, value]),
  );
  return {
    deviceId,
    unit: ACCELERATION_UNIT,
    metrics: ACCELERATION_METRICS,
    readings: readings.slice(0, maxReadings),
  };
}
