import type { PackColumns } from '../chunk/pack-columns.ts';
import type { MetricName } from '../reading.ts';

/** A metric of the pack that is being resolved. */
export interface PackMetricEntry {
  readonly name: MetricName;
  readonly index: number;
  /** Undefined before the metric's first reading, null if it has no unit. */
  unit: string | null | undefined;
  newestUs: number;
  /** Built only once the metric's times stop ascending, to find duplicates. */
  timesUs: Set<number> | undefined;
}

/** Collects a pack's readings in columns. */
export class PackColumnsBuilder {
  readonly #entries = new Map<MetricName, PackMetricEntry>();
  readonly #metric: number[] = [];
  readonly #timesUs: number[] = [];
  readonly #value: (number | string | boolean | null)[] = [];
  #sums: Map<number, number> | undefined;

  get count(): number {
    return this.#metric.length;
  }

  entryOf(name: MetricName): PackMetricEntry {
    const known = this.#entries.get(name);
    if (known !== undefined) return known;
    const entry = { name, index: this.#entries.size, unit: undefined, newestUs: -Infinity, timesUs: undefined };
    this.#entries.set(name, entry);
    return entry;
  }

  has(metric: PackMetricEntry, timeUs: number): boolean {
    if (timeUs > metric.newestUs) return false;
    metric.timesUs ??= new Set(this.#timesUs.filter((_, index) => this.#metric[index] === metric.index));
    return metric.timesUs.has(timeUs);
  }

  add(metric: PackMetricEntry, timeUs: number, value: number | string | boolean | null, sum: number | undefined): void {
    if (timeUs > metric.newestUs) metric.newestUs = timeUs;
    metric.timesUs?.add(timeUs);
    if (sum !== undefined) (this.#sums ??= new Map()).set(this.#metric.length, sum);
    this.#metric.push(metric.index);
    this.#timesUs.push(timeUs);
    this.#value.push(value);
  }

  build(): PackColumns {
    const sums = this.#sums;
    return {
      metrics: [...this.#entries.keys()],
      units: [...this.#entries.values()].map(({ unit }) => unit ?? null),
      metric: this.#metric,
      time_us: this.#timesUs,
      value: this.#value,
      sum: sums && this.#metric.map((_, index) => sums.get(index) ?? null),
    };
  }
}
