import { createHistogram } from '../../firmware-sim/report/tally.ts';

export const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);

export const round = (value: number, digits: number): number => Number(value.toFixed(digits));

const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);

/** The first value above this share of the values. NaN for an empty list, like every quantile here. */
export function upperQuantile(values: readonly number[], share: number): number {
  return ascending(values)[Math.floor(share * values.length)] ?? NaN;
}

/** The upper middle value if the count is even. */
export const median = (values: readonly number[]): number => upperQuantile(values, 0.5);

/** Nearest-rank percentile. */
export function percentile(values: readonly number[], percent: number): number {
  return ascending(values)[Math.ceil((percent / 100) * values.length) - 1] ?? NaN;
}

export function interpolatedQuantile(values: readonly number[], share: number): number {
  const sorted = ascending(values);
  const at = share * (sorted.length - 1);
  const low = sorted[Math.floor(at)] ?? NaN;
  return low + (at - Math.floor(at)) * ((sorted[Math.ceil(at)] ?? low) - low);
}

export function mapValues<Key extends string, From, To>(
  record: Readonly<Record<Key, From>>,
  map: (value: From, key: Key) => To,
): Record<Key, To> {
  const keys = Object.keys(record) as Key[];
  return Object.fromEntries(keys.map((key) => [key, map(record[key], key)])) as Record<Key, To>;
}

export class Counts<Key> extends Map<Key, number> {
  add(key: Key, amount = 1): void {
    this.set(key, (this.get(key) ?? 0) + amount);
  }
}

/** A histogram of durations, with three significant digits and a resolution of 1 µs. */
export class Latencies {
  readonly #us = createHistogram();

  get count(): number {
    return this.#us.totalCount;
  }

  get maxMs(): number {
    return this.#us.maxValue / 1000;
  }

  record(ms: number): void {
    this.#us.recordValue(Math.max(1, Math.round(ms * 1000)));
  }

  add(other: Latencies): void {
    this.#us.add(other.#us);
  }

  percentileMs(percent: number): number {
    return this.#us.getValueAtPercentile(percent) / 1000;
  }
}
