import type { NumericReading } from '../../../../core/detection/state/reading-evaluation.ts';
import type { Position } from '../../../../core/geo/position.ts';
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';

/** Each takes 20 bytes, and as much again while unsorted ones are sorted. */
const MAX_READINGS = 60_000_000;

export type SeriesIdentity = Pick<NumericReading, 'device' | 'metric' | 'unit'>;

/** The readings of a file, in typed arrays because there can be tens of millions. Iterates in the order of time. */
export class ReadingList implements Iterable<NumericReading> {
  readonly series: SeriesIdentity[] = [];
  readonly #seriesIds = new Map<string, number>();
  readonly #timesUs: Float64Array;
  /** NaN is a missing value. A position has its latitude here. */
  readonly #values: Float64Array;
  readonly #seriesOf: Uint32Array;
  /** NaN for readings that are no position. Absent until there is one. */
  #longitudes: Float64Array | undefined;
  #order: Uint32Array | undefined;
  #isSorted = true;
  #length = 0;
  #endUs = -Infinity;

  constructor(capacity: number) {
    if (capacity > MAX_READINGS) {
      throw new CommandFailure(
        `the file has ${capacity} readings, and the limit is ${MAX_READINGS}: export a shorter period or fewer sensors`,
      );
    }
    this.#timesUs = new Float64Array(capacity);
    this.#values = new Float64Array(capacity);
    this.#seriesOf = new Uint32Array(capacity);
  }

  get length(): number {
    return this.#length;
  }

  /** The number by which `add` knows a series. */
  idOf({ device, metric, unit }: SeriesIdentity): number {
    const key = `${device} ${metric} ${unit ?? ''}`;
    let id = this.#seriesIds.get(key);
    if (id === undefined) {
      // Copies, because a slice of a chunk would keep the whole chunk in memory.
      id = this.series.push(structuredClone({ device, metric, ...(unit !== undefined && { unit }) })) - 1;
      this.#seriesIds.set(structuredClone(key), id);
    }
    return id;
  }

  add(seriesId: number, timeUs: number, value: number): void {
    const at = this.#length;
    if (at === this.#timesUs.length) throw new CommandFailure('the file grew while it was read: test a copy of it');
    this.#isSorted &&= at === 0 || timeUs >= (this.#timesUs[at - 1] ?? 0);
    this.#timesUs[at] = timeUs;
    this.#values[at] = value;
    this.#seriesOf[at] = seriesId;
    this.#length += 1;
    this.extendTo(timeUs);
  }

  addPosition(seriesId: number, timeUs: number, { lat, lon }: Position): void {
    this.#longitudes ??= new Float64Array(this.#values.length).fill(NaN);
    this.#longitudes[this.#length] = lon;
    this.add(seriesId, timeUs, lat);
  }

  /** Whether an earlier reading equals the one that was added last. Searches them all. */
  isLastRepeated(): boolean {
    const last = this.#length - 1;
    const isSame = (timeUs: number, at: number): boolean =>
      timeUs === this.#timesUs[last] &&
      this.#seriesOf[at] === this.#seriesOf[last] &&
      Object.is(this.#values[at], this.#values[last]);
    return this.#timesUs.subarray(0, last).some(isSame);
  }

  /** Notes that the file goes on until this time, perhaps with other sensors or without values. */
  extendTo(timeUs: number): void {
    this.#endUs = Math.max(this.#endUs, timeUs);
  }

  get endUs(): number {
    return this.#endUs;
  }

  /** Turns the given values of each series into missing ones. */
  discard(values: ReadonlyMap<number, ReadonlySet<number>>): void {
    if (values.size === 0) return;
    for (let at = 0; at < this.#length; at += 1) {
      if (values.get(this.#seriesOf[at] ?? 0)?.has(this.#values[at] ?? NaN) === true) this.#values[at] = NaN;
    }
  }

  /** The devices that have at least one value. */
  devices(): ReadonlySet<string> {
    const hasValue = new Uint8Array(this.series.length);
    for (let at = 0; at < this.#length; at += 1) {
      if (!Number.isNaN(this.#values[at])) hasValue[this.#seriesOf[at] ?? 0] = 1;
    }
    return new Set(this.series.filter((_, id) => hasValue[id] === 1).map(({ device }) => device));
  }

  /** How many readings have the time of the previous one of their series, but another value. */
  countConflicts(): number {
    const previous = new Int32Array(this.series.length).fill(-1);
    let conflicts = 0;
    for (let rank = 0; rank < this.#length; rank += 1) {
      const at = this.#indexAt(rank);
      const id = this.#seriesOf[at] ?? 0;
      const before = previous[id] ?? -1;
      previous[id] = at;
      if (before < 0 || this.#timesUs[before] !== this.#timesUs[at]) continue;
      if (!Object.is(this.#values[before], this.#values[at])) conflicts += 1;
    }
    return conflicts;
  }

  /** The time of the reading at a position in the order of time. */
  timeUsAt(rank: number): number {
    return this.#timesUs[this.#indexAt(rank)] ?? NaN;
  }

  *[Symbol.iterator](): Generator<NumericReading> {
    for (let rank = 0; rank < this.#length; rank += 1) yield this.#readingAt(this.#indexAt(rank));
  }

  #indexAt(rank: number): number {
    if (this.#isSorted) return rank;
    const timesUs = this.#timesUs;
    this.#order ??= new Uint32Array(this.#length)
      .map((_, at) => at)
      .sort((a, b) => (timesUs[a] ?? 0) - (timesUs[b] ?? 0));
    return this.#order[rank] ?? 0;
  }

  #readingAt(at: number): NumericReading {
    const { device = '', metric = '', unit } = this.series[this.#seriesOf[at] ?? 0] ?? {};
    const timeUs = this.#timesUs[at] ?? NaN;
    const value = this.#values[at] ?? NaN;
    const lon = this.#longitudes?.[at] ?? NaN;
    if (!Number.isNaN(lon)) return { device, timeUs, metric, value: 0, position: { lat: value, lon } };
    return unit === undefined ? { device, timeUs, metric, value } : { device, timeUs, metric, value, unit };
  }
}
