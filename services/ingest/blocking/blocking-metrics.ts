import type { Counter, Registry } from 'prom-client';
import { MetricFactory } from '../../../platform/metrics/metric-factory.ts';

export interface BlockingMetrics {
  readonly blocks: Counter<'scope'>;
  readonly events: Counter<'kind'>;
  readonly eventsDropped: Counter;
}

export function createBlockingMetrics(registry: Registry): BlockingMetrics {
  const metrics = new MetricFactory(registry);
  return {
    blocks: metrics.counter(
      'ingest_blocks_total',
      'Blocks imposed by this process, by scope: an address, or a device at an address.',
      ['scope'],
    ),
    events: metrics.counter('ingest_security_events_total', 'Security events reported, by kind.', ['kind']),
    eventsDropped: metrics.counter('ingest_security_events_dropped_total', 'Security events dropped.'),
  };
}
