/**
 * Joins the records of one station's axes, which fill at different times, into series with common timestamps. It reads
 * no clock, so that a live feed and a replay give the same series.
 *
 * A trigger rule skips samples that lack an axis. A missing axis is therefore filled with its resting level, which
 * adds neither a step nor motion, and the series is marked as a lower bound.
 */
import { LATE_READING_THRESHOLD_US } from '../telemetry/reading.ts';

export type Axis = 'x' | 'y' | 'z';

export interface AlignedSensor {
  readonly quantity: 'acceleration' | 'velocity';
  readonly rateHz: number;
  /** The axes that it records. */
  readonly axes: readonly Axis[];
}

export interface AxisRecord {
  readonly axis: Axis;
  readonly startUs: number;
  readonly rateHz: number;
  /** m/s² or m/s. NaN marks a missing sample. */
  readonly samples: readonly number[];
  readonly arrivedUs: number;
  readonly isClipped?: boolean;
}

export interface AlignedSeries {
  readonly startUs: number;
  readonly periodUs: number;
  /** Of equal length. An accelerometer always has three: an axis that it does not record is zero. */
  readonly channels: readonly { readonly metric: string; readonly unit: string; readonly samples: number[] }[];
  /** An axis clipped or is missing, so the true motion may be stronger. */
  readonly isLowerBound: boolean;
}

/** `late`: the other axes were already released without these samples. */
export type RecordDrop = 'repeated' | 'late' | 'future' | 'old' | 'rate';

/** Consecutive samples. `from` and `to` count sample periods since the station's first record; `to` is exclusive. */
interface Segment {
  from: number;
  readonly to: number;
  readonly samples: number[];
  readonly arrivedUs: number;
  readonly isClipped: boolean;
}

interface Channel {
  readonly axis: Axis;
  /** Unreleased samples, in order and without overlap. */
  readonly pending: Segment[];
  /** End of the latest record. */
  end: number;
  /** The latest span that was released without this axis. */
  missed: [from: number, to: number];
  isStalled: boolean;
  /** Moving mean of the released samples, and how many it averages. */
  level: number;
  weight: number;
  /** Subtracted from an axis that was filled with zeros before its first record, to avoid a step. */
  offset?: number;
}

const METRICS = { acceleration: { prefix: 'acc', unit: 'm/s2' }, velocity: { prefix: 'vel', unit: 'm/s' } };
const MAX_SERIES_SAMPLES = 250;
/** Capacity of a 512-byte Steim-2 record. */
export const FULL_RECORD_SAMPLES = 721;
const REORDER_WAIT_US = 2e6;
const MAX_AHEAD_US = 5e6;
const RATE_TOLERANCE = 1e-3;
const MAX_PENDING_S = 120;
const LEVEL_WINDOW_S = 30;
/** A record that starts within this many periods of the previous one's end continues it. */
const JITTER_SAMPLES = 0.75;

export class StationAligner {
  readonly #sensor: AlignedSensor;
  readonly #periodUs: number;
  readonly #channels: readonly Channel[];
  #originUs: number | undefined;
  /** The first sample that has not been released. */
  #next = -Infinity;
  #longestRecord = FULL_RECORD_SAMPLES;

  constructor(sensor: AlignedSensor) {
    this.#sensor = sensor;
    this.#periodUs = 1e6 / sensor.rateHz;
    this.#channels = sensor.axes.map((axis) => ({
      axis,
      pending: [],
      end: NaN,
      missed: [NaN, NaN],
      isStalled: false,
      level: 0,
      weight: 0,
    }));
  }

  /** Axes that the others no longer wait for, until they catch up. */
  get stalledAxes(): Axis[] {
    return this.#channels.filter(({ isStalled }) => isStalled).map(({ axis }) => axis);
  }

  /** When to call `release` again if no record arrives first. Infinity if only a record can release more. */
  get dueUs(): number {
    const waits = this.#absent(this.#cursor()).map((channel) => this.#deadlineUs(channel));
    return this.#channels.some(({ pending }) => pending.length > 0) ? Math.max(...waits) : Infinity;
  }

  /** Queues a record; call `release` next. Returns a reason if samples were dropped. */
  add({ axis, startUs, rateHz, samples, arrivedUs, isClipped = false }: AxisRecord): RecordDrop | undefined {
    const channel = this.#channels.find((each) => each.axis === axis);
    if (channel === undefined || samples.length === 0) return undefined;
    if (!(Math.abs(rateHz / this.#sensor.rateHz - 1) < RATE_TOLERANCE)) return 'rate';
    const ageUs = arrivedUs - startUs - samples.length * this.#periodUs;
    if (ageUs < -MAX_AHEAD_US) return 'future';
    if (ageUs > LATE_READING_THRESHOLD_US) return 'old';
    const position = (startUs - (this.#originUs ??= startUs)) / this.#periodUs;
    const start = Math.abs(position - channel.end) < JITTER_SAMPLES ? channel.end : Math.round(position);
    const end = (channel.end = start + samples.length);
    this.#longestRecord = Math.max(this.#longestRecord, samples.length);
    const { pending, missed } = channel;
    const before = pending.length;
    for (let from = Math.max(start, this.#next), place = 0; from < end;) {
      while ((pending[place]?.to ?? Infinity) <= from) place += 1;
      const limit = Math.min(end, pending[place]?.from ?? end);
      let to = from;
      while (to < limit && Number.isFinite(samples[to - start])) to += 1;
      if (to > from)
        pending.splice(place, 0, { from, to, samples: samples.slice(from - start, to - start), arrivedUs, isClipped });
      from = Math.max(to, from + 1);
    }
    if (pending.length > before) channel.isStalled = false;
    if (start < missed[1] && end > missed[0]) return 'late';
    return pending.length > before ? undefined : 'repeated';
  }

  /** Returns what is complete or has waited long enough, in time order. `release(Infinity)` ends a recording. */
  release(nowUs: number): AlignedSeries[] {
    const released: AlignedSeries[] = [];
    while (this.#channels.some(({ pending }) => pending.length > 0)) {
      const from = this.#cursor();
      // A drifting clock skips one sample now and then. Repeat its neighbour instead of waiting for it.
      for (const [head] of this.#channels.map(({ pending }) => pending)) {
        if (head?.from !== from + 1) continue;
        head.samples.unshift(head.samples[0] ?? 0);
        head.from = from;
      }
      const absent = this.#absent(from);
      if (absent.some((channel) => this.#deadlineUs(channel) > nowUs)) break;
      const isGap = absent.length === this.#channels.length;
      const ends = this.#channels.map(({ pending }) => spanEnd(pending, from));
      const to = Math.min(isGap ? Infinity : from + MAX_SERIES_SAMPLES, ...ends);
      for (const channel of absent) {
        channel.isStalled = channel.pending.length === 0;
        channel.missed = [channel.missed[1] === from ? channel.missed[0] : from, to];
      }
      if (!isGap) released.push(this.#take(from, to, absent));
      this.#next = to;
    }
    return released;
  }

  #cursor(): number {
    if (this.#next > -Infinity) return this.#next;
    return Math.min(...this.#channels.map(({ pending }) => pending[0]?.from ?? Infinity));
  }

  #absent(at: number): Channel[] {
    return this.#channels.filter(({ pending }) => pending[0]?.from !== at);
  }

  /**
   * When to stop waiting for an axis. It is overdue once a later record of its own has arrived, or another axis is ahead
   * by more than a record can hold. Silence of the whole station is no evidence: its backlog may still come.
   */
  #deadlineUs({ pending: own, isStalled }: Channel): number {
    if (isStalled) return -Infinity;
    let overdueUs = own.reduce((earliest, { arrivedUs }) => Math.min(earliest, arrivedUs), Infinity);
    for (const { pending } of this.#channels) {
      let [runFrom, runTo, held] = [0, -Infinity, 0];
      for (const { from, to, arrivedUs } of pending) {
        if (from - runTo > this.#longestRecord) runFrom = from;
        runTo = to;
        held += to - from;
        if (held > MAX_PENDING_S * this.#sensor.rateHz) return -Infinity;
        if (own.length === 0 && to - runFrom > this.#longestRecord) overdueUs = Math.min(overdueUs, arrivedUs);
      }
    }
    return overdueUs + REORDER_WAIT_US;
  }

  #take(from: number, to: number, absent: readonly Channel[]): AlignedSeries {
    const { quantity, axes, rateHz } = this.#sensor;
    const { prefix, unit } = METRICS[quantity];
    let isLowerBound = absent.length > 0;
    const channels = (quantity === 'acceleration' ? (['x', 'y', 'z'] as const) : axes).map((axis) => {
      const channel = this.#channels.find((each) => each.axis === axis);
      const metric = `${prefix}_${axis}`;
      const constant = (value: number) => ({ metric, unit, samples: Array<number>(to - from).fill(value) });
      if (channel === undefined) return constant(0);
      const { pending } = channel;
      const [first] = pending;
      if (channel.weight === 0) {
        if (first === undefined) channel.offset = 0;
        else channel[channel.offset === undefined ? 'level' : 'offset'] = mean(first.samples);
      }
      if (absent.includes(channel)) return constant(channel.level);
      let samples: number[] = [];
      for (let head = pending[0]; head !== undefined && head.from < to; head = pending[0]) {
        const taken = head.samples.splice(0, to - head.from);
        samples = samples.length === 0 ? taken : samples.concat(taken);
        isLowerBound ||= head.isClipped;
        head.from = to;
        if (head.samples.length === 0) pending.shift();
      }
      const { offset = 0 } = channel;
      if (offset !== 0) samples = samples.map((value) => value - offset);
      channel.weight = Math.min(channel.weight, LEVEL_WINDOW_S * rateHz) + samples.length;
      channel.level += ((mean(samples) - channel.level) * samples.length) / channel.weight;
      return { metric, unit, samples };
    });
    const periodUs = this.#periodUs;
    return { startUs: Math.round((this.#originUs ?? 0) + from * periodUs), periodUs, channels, isLowerBound };
  }
}

/** `reduce` would allocate each sample and each partial sum. */
function mean(values: readonly number[]): number {
  let sum = 0;
  for (let at = 0; at < values.length; at += 1) sum += values[at] ?? 0;
  return sum / values.length;
}

/** End of the samples that follow `from` without a hole, or of the hole at `from`. */
function spanEnd(pending: readonly Segment[], from: number): number {
  if (pending[0]?.from !== from) return pending[0]?.from ?? Infinity;
  return pending.reduce((end, segment) => (segment.from === end ? segment.to : end), from);
}
