/** Turns a recording into the messages that its stations would have sent: one a second, without network delay. */
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import type { NumericReading } from '../../core/detection/state/reading-evaluation.ts';
import type { CalibratedChannel } from './calibrate-channel.ts';
import { readRecordSamples } from './miniseed-file.ts';
import type { SeismicRecording } from './open-recording.ts';
import { TEAR_SAMPLES } from './record-header.ts';
import type { RecordedStation } from './select-sensor.ts';

const MESSAGE_US = 1_000_000;
const AXES = ['x', 'y', 'z'] as const;
const METRICS = { acceleration: { prefix: 'acc', unit: 'm/s2' }, velocity: { prefix: 'vel', unit: 'm/s' } };

type Sample = readonly [timeUs: number, value: number];

export interface RecordedPack extends ReplayPack {
  /** Number of readings that were recorded, without the zeros of missing axes. */
  readonly samples: number;
}

/** Yields packs in arrival order. Holds one decoded record per channel. */
export function* recordingPacks({ stations, fromUs, toUs }: SeismicRecording): Generator<RecordedPack> {
  const readers = stations.map((station) => new StationReader(station, fromUs));
  for (;;) {
    const nextUs = Math.min(...readers.map((reader) => reader.nextUs));
    if (nextUs >= toUs) return;
    const arrivedUs = (Math.floor(nextUs / MESSAGE_US) + 1) * MESSAGE_US;
    for (const reader of readers) {
      const pack = reader.takeUntil(Math.min(arrivedUs, toUs));
      if (pack.samples > 0) yield { ...pack, arrivedUs };
    }
  }
}

class StationReader {
  readonly #device: string;
  readonly #unit: string;
  readonly #axes: {
    readonly metric: string;
    readonly samples: Iterator<Sample, undefined>;
    next?: Sample | undefined;
  }[] = [];
  /** Axes that an accelerometer lacks. They are sent as zeros, because a rule waits for all of its axes. */
  readonly #missing: string[] = [];

  constructor({ id, quantity, axes }: RecordedStation, fromUs: number) {
    const { prefix, unit } = METRICS[quantity];
    this.#device = id;
    this.#unit = unit;
    for (const axis of AXES) {
      const [metric, channel] = [`${prefix}_${axis}`, axes[axis]];
      if (channel !== undefined) {
        const samples = channelSamples(channel, fromUs);
        this.#axes.push({ metric, samples, next: samples.next().value });
      } else if (quantity === 'acceleration') this.#missing.push(metric);
    }
  }

  /** Time of the next sample; Infinity at the end. */
  get nextUs(): number {
    return Math.min(...this.#axes.map(({ next }) => next?.[0] ?? Infinity));
  }

  takeUntil(endUs: number): Omit<RecordedPack, 'arrivedUs'> {
    const [device, unit] = [this.#device, this.#unit];
    const readings: NumericReading[] = [];
    let samples = 0;
    for (const [index, axis] of this.#axes.entries()) {
      for (; axis.next !== undefined && axis.next[0] < endUs; axis.next = axis.samples.next().value) {
        const [timeUs, value] = axis.next;
        readings.push({ device, metric: axis.metric, timeUs, value, unit });
        samples += 1;
        if (index === 0) for (const metric of this.#missing) readings.push({ device, metric, timeUs, value: 0, unit });
      }
    }
    return { device, samples, readings: readings.sort((a, b) => a.timeUs - b.timeUs) };
  }
}

/** Yields samples in SI units and time order. Leaves out those that overlap earlier ones, and NaN, which marks a gap. */
function* channelSamples({ records }: CalibratedChannel, fromUs: number): Generator<Sample, undefined> {
  let lastUs = -Infinity;
  for (const record of records) {
    const { startUs, rateHz } = record.header;
    const periodUs = 1e6 / rateHz;
    const counts = readRecordSamples(record);
    const overlaps = startUs <= lastUs + (1 - TEAR_SAMPLES) * periodUs;
    const earliestUs = overlaps ? Math.max(fromUs, lastUs + periodUs / 2) : fromUs;
    for (let index = 0; index < counts.length; index += 1) {
      const timeUs = Math.round(startUs + index * periodUs);
      const value = (counts[index] ?? NaN) * record.scale;
      if (timeUs < earliestUs || !Number.isFinite(value)) continue;
      lastUs = timeUs;
      yield [timeUs, value];
    }
  }
  return undefined;
}
