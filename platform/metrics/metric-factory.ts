import { Counter, Gauge, Histogram, type Registry } from 'prom-client';

export type GaugeSamples<Label extends string> = Iterable<readonly [labels: Record<Label, string>, value: number]>;

/** Creates metrics in one registry. Names, units and labels follow Prometheus conventions. */
export class MetricFactory {
  readonly #registers: Registry[];

  constructor(registry: Registry) {
    this.#registers = [registry];
  }

  counter<Label extends string = never>(name: string, help: string, labelNames: readonly Label[] = []): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: this.#registers });
  }

  /**
   * Creates a counter with every label value initialised to 0, because Prometheus misses the first increase of a new
   * series.
   */
  initialisedCounter<Label extends string>(
    name: string,
    help: string,
    label: Label,
    values: readonly string[],
  ): Counter<Label> {
    const counter = new Counter({ name, help, labelNames: [label], registers: this.#registers });
    for (const value of values) counter.labels(value).inc(0);
    return counter;
  }

  histogram<Label extends string = never>(
    name: string,
    help: string,
    buckets: readonly number[],
    labelNames: readonly Label[] = [],
  ): Histogram<Label> {
    return new Histogram({ name, help, buckets: [...buckets], labelNames, registers: this.#registers });
  }

  /** Registers a gauge that is evaluated at scrape time. */
  gauge(name: string, help: string, read: () => number): void {
    new Gauge({
      name,
      help,
      registers: this.#registers,
      collect() {
        this.set(read());
      },
    });
  }

  /** Registers a labelled gauge that is evaluated at scrape time. Label sets that `read` omits disappear. */
  labelledGauge<Label extends string>(
    name: string,
    help: string,
    labelNames: readonly Label[],
    read: () => GaugeSamples<Label>,
  ): void {
    new Gauge({
      name,
      help,
      labelNames,
      registers: this.#registers,
      collect() {
        this.reset();
        for (const [labels, value] of read()) this.set(labels, value);
      },
    });
  }
}
