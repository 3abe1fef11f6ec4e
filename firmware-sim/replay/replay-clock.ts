import type { AccelerationSample } from '../pack.ts';
import type { RecordedSecond } from './recording.ts';

/**
 * A larger gap between device and arrival time means a wrong clock or a buffered record, so the arrival time is used.
 */
const TRUSTED_CLOCK_ERROR_S = 5;
const GAL_PER_MS2 = 100;

/** Estimated send time of a record, in Unix seconds on the recording's timeline. */
export function recordedSendTimeS({ device_t, cloud_t }: RecordedSecond): number {
  return Math.abs(device_t - cloud_t) <= TRUSTED_CLOCK_ERROR_S ? device_t : cloud_t;
}

export interface ReplayClockOptions {
  /** Recording time (Unix seconds) that maps to `startUs`. */
  readonly originS: number;
  /** Unix microseconds. */
  readonly startUs: number;
  readonly speed: number;
}

/** Maps recording time to wall-clock time, scaled by the playback speed. */
export class ReplayClock {
  readonly #originUs: number;
  readonly #startUs: number;
  readonly #speed: number;

  constructor({ originS, startUs, speed }: ReplayClockOptions) {
    this.#originUs = Math.round(originS * 1e6);
    this.#startUs = startUs;
    this.#speed = speed;
  }

  /** Time at which to send this record, in Unix milliseconds. */
  dueMs(record: RecordedSecond): number {
    return this.#shift(Math.round(recordedSendTimeS(record) * 1e6)) / 1000;
  }

  samplesOf({ device_t, sr, x, y, z }: RecordedSecond): readonly AccelerationSample[] {
    const lastUs = Math.round(device_t * 1e6);
    return x.map((gal, index) => ({
      timeUs: this.#shift(lastUs - Math.round(((x.length - 1 - index) * 1e6) / sr)),
      acceleration: [toMs2(gal), toMs2(y[index] ?? 0), toMs2(z[index] ?? 0)],
    }));
  }

  #shift(recordedUs: number): number {
    return this.#startUs + Math.round((recordedUs - this.#originUs) / this.#speed);
  }
}

/** Shifts the decimal point. Plain division would leave binary noise, which a chunk could only store as floats. */
function toMs2(gal: number): number {
  return Number((gal / GAL_PER_MS2).toPrecision(15));
}
