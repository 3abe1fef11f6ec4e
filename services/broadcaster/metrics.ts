import { PLACEHOLDER_GAUGES } from '../../platform/metrics/placeholder-gauges.ts';
import type { Counter, Histogram, Registry } from 'prom-client';
import { streamGapReasonSchema } from '../../contracts/alerts/alert-stream.ts';
import { MetricFactory } from '../../platform/metrics/metric-factory.ts';

export interface BroadcasterMetrics {
  readonly published: Counter;
  readonly caughtUp: Counter;
  readonly resets: Counter;
  readonly foreignMessages: Counter;
  readonly deliverySeconds: Histogram;
  readonly slowConsumersClosed: Counter;
  readonly refused: Counter<'reason'>;
  readonly authentications: Counter<'outcome'>;
  readonly messages: Counter<'type'>;
  readonly errors: Counter<'code'>;
  readonly closed: Counter<'code'>;
  readonly resumes: Counter<'outcome'>;
  readonly gaps: Counter<'reason'>;
}

export interface BroadcasterGauges {
  readonly sockets: () => number;
  readonly eventStreams: () => number;
  readonly filterSets: () => number;
  readonly window: () => number;
  readonly active: () => number;
  readonly waiting: () => number;
  readonly isAlive: () => boolean;
}

const DELIVERY_S = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 30];

export function createBroadcasterMetrics(registry: Registry): BroadcasterMetrics {
  const metrics = new MetricFactory(registry);
  return {
    published: metrics.counter('ws_alerts_published_total', 'Alert transitions published to subscribers.'),
    caughtUp: metrics.counter(
      'ws_alerts_caught_up_total',
      'Alert transitions read from the Redis stream because their Pub/Sub message was missed.',
    ),
    resets: metrics.counter(
      'ws_stream_resets_total',
      'Stream resets after Redis lost alerts that subscribers had received.',
    ),
    foreignMessages: metrics.counter(
      'ws_foreign_messages_total',
      'Unparseable messages in the alert channel or stream, which were ignored.',
    ),
    deliverySeconds: metrics.histogram(
      'alert_delivery_seconds',
      'Time from an alert transition to its delivery by this process.',
      DELIVERY_S,
    ),
    slowConsumersClosed: metrics.counter(
      'ws_slow_consumer_closed_total',
      'Subscribers disconnected because they read too slowly.',
    ),
    refused: metrics.counter('ws_refused_total', 'Connections rejected, by reason.', ['reason']),
    authentications: metrics.counter(
      'ws_authentications_total',
      'Tokens checked, by outcome: `accepted` or the code.',
      ['outcome'],
    ),
    messages: metrics.counter('ws_messages_total', 'Messages received from subscribers, by type.', ['type']),
    errors: metrics.counter('ws_errors_total', 'Errors sent to subscribers, by code.', ['code']),
    closed: metrics.counter('ws_closed_total', 'WebSocket connections that ended, by close code (RFC 6455).', ['code']),
    resumes: metrics.counter('ws_resume_total', 'Subscribers that resumed: `complete`, or the reason for a gap.', [
      'outcome',
    ]),
    gaps: metrics.initialisedCounter(
      'alert_gaps_total',
      'Gaps reported to subscribers, by reason.',
      'reason',
      streamGapReasonSchema.options,
    ),
  };
}

export function registerBroadcasterGauges(registry: Registry, gauges: BroadcasterGauges): void {
  const metrics = new MetricFactory(registry);
  metrics.gauge('ws_connections', 'WebSocket subscribers connected.', gauges.sockets);
  metrics.gauge('sse_connections', 'Subscribers of server-sent events connected.', gauges.eventStreams);
  metrics.gauge('ws_waiting_connections', 'Connections queued for admission.', gauges.waiting);
  metrics.gauge('ws_filter_sets', 'Distinct filter sets in use.', gauges.filterSets);
  metrics.gauge('alert_window_transitions', 'Alert transitions retained for resuming subscribers.', gauges.window);
  metrics.gauge('alerts_active', 'Alerts that are active.', gauges.active);
  metrics.gauge('alert_stream_up', '1 while this broadcaster is connected to the alert stream, else 0.', () =>
    gauges.isAlive() ? 1 : 0,
  );
}

/** Registers all of the service's metrics without values, to generate docs/metrics.md. @public */
export function registerMetricsForDocs(registry: Registry): void {
  createBroadcasterMetrics(registry);
  registerBroadcasterGauges(registry, PLACEHOLDER_GAUGES);
}
