import type { Counter, Histogram, Registry } from 'prom-client';
import { MetricFactory } from '../metrics/metric-factory.ts';

export class LoopMetrics {
  readonly failures: Counter<'loop'>;
  readonly passSeconds: Histogram<'loop'>;
  readonly #healthy = new Map<string, () => boolean>();

  constructor(registry: Registry) {
    const metrics = new MetricFactory(registry);
    this.failures = metrics.counter('loop_failures_total', 'Failed loop passes; each is retried.', ['loop']);
    this.passSeconds = metrics.histogram(
      'loop_pass_duration_seconds',
      'Duration of successful passes, including waiting.',
      [0.001, 0.01, 0.1, 0.5, 1, 5, 30],
      ['loop'],
    );
    metrics.labelledGauge('loop_up', '1 if the last pass of the loop succeeded, else 0.', ['loop'], () =>
      [...this.#healthy].map(([loop, isHealthy]) => [{ loop }, isHealthy() ? 1 : 0]),
    );
  }

  watch(loop: string, isHealthy: () => boolean): void {
    this.#healthy.set(loop, isHealthy);
    this.failures.inc({ loop }, 0);
  }
}
