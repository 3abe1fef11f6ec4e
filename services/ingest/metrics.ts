import { PLACEHOLDER_GAUGES } from '../../platform/metrics/placeholder-gauges.ts';
import { createBlockingMetrics } from './blocking/blocking-metrics.ts';
import type { Counter, Histogram, Registry } from 'prom-client';
import { MetricFactory } from '../../platform/metrics/metric-factory.ts';
import { UNAVAILABLE_REASONS } from './outcome.ts';

export interface IngestMetrics {
  /** Labelled by outcome: `accepted`, `registered`, `pending`, `read` or a problem code. */
  readonly requests: Counter<'transport' | 'code'>;
  readonly readings: Counter;
  readonly requestSeconds: Histogram<'transport'>;
  readonly rateLimited: Counter<'policy'>;
  readonly reducedCapacity: Counter<'cause'>;
  readonly floodRejections: Counter<'result'>;
  readonly clockSkewSeconds: Histogram;
  readonly verifySeconds: Histogram;
  readonly admitSeconds: Histogram;
  readonly mqttRetries: Counter;
}

export interface IngestGauges {
  readonly connections: () => number;
  readonly inFlight: () => number;
  readonly lingering: () => number;
  readonly verifyThreads: () => number;
  readonly verifyWaiting: () => number;
  readonly admitWaiting: () => number;
  readonly fullShards: () => number;
  readonly behindShards: () => number;
  readonly registryVersion: () => number;
  readonly knownIdentities: () => number;
  readonly knownAllowances: () => number;
  readonly blocks: () => number;
  readonly suspects: () => number;
  readonly blockedNetworks: () => number;
  /** Undefined if MQTT is not configured. */
  readonly mqttConnected: (() => number) | undefined;
}

const REQUEST_BUCKETS_S = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5];
const STEP_BUCKETS_S = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1];
const SKEW_BUCKETS_S = [-300, -30, -10, -3, -1, -0.3, 0, 0.3, 1, 3, 10, 30, 60, 300, 3600];

export function createIngestMetrics(registry: Registry): IngestMetrics {
  const metrics = new MetricFactory(registry);
  return {
    requests: metrics.counter(
      'ingest_requests_total',
      'Messages by outcome: `accepted`, or the error code; `registered`, `pending` and `read` for enrolments and new keys; `read` also for device management.',
      ['transport', 'code'],
    ),
    readings: metrics.counter('ingest_readings_total', 'Readings accepted.'),
    requestSeconds: metrics.histogram(
      'ingest_request_duration_seconds',
      'Time from receiving the headers of a message to its response.',
      REQUEST_BUCKETS_S,
      ['transport'],
    ),
    rateLimited: metrics.counter(
      'rate_limited_total',
      'Messages rejected with `quota-exceeded`, by policy: `burst` and `sustained` (per device), `address`, `overall` or `download` (firmware).',
      ['policy'],
    ),
    reducedCapacity: metrics.initialisedCounter(
      'ingest_reduced_capacity_total',
      'Messages rejected with `temporary-reduced-capacity`, by cause.',
      'cause',
      UNAVAILABLE_REASONS,
    ),
    floodRejections: metrics.initialisedCounter(
      'ingest_flood_rejections_total',
      'Rejections of flooding senders: `delayed`, or `overflow` if sent immediately because too many were held.',
      'result',
      ['delayed', 'overflow'],
    ),
    clockSkewSeconds: metrics.histogram(
      'clock_skew_seconds',
      'Signature age on arrival for known devices; negative if the device clock is ahead. Excludes JWS and COSE envelopes, which gateways may buffer.',
      SKEW_BUCKETS_S,
    ),
    verifySeconds: metrics.histogram(
      'signature_verify_duration_seconds',
      'Time to verify a batch of up to 32 envelopes.',
      STEP_BUCKETS_S,
    ),
    admitSeconds: metrics.histogram(
      'admit_duration_seconds',
      'Time to write a batch of up to 64 envelopes to the log, including fsync.',
      STEP_BUCKETS_S,
    ),
    mqttRetries: metrics.counter('ingest_mqtt_retries_total', 'MQTT messages retried after a temporary rejection.'),
  };
}

/** Registers the gauges, which are evaluated at scrape time. */
export function registerIngestGauges(registry: Registry, gauges: IngestGauges): void {
  const metrics = new MetricFactory(registry);
  metrics.gauge('ingest_connections', 'Open device connections.', gauges.connections);
  metrics.gauge('ingest_in_flight_requests', 'Requests awaiting a response.', gauges.inFlight);
  metrics.gauge('ingest_lingering_messages', 'Messages that wait for the linger to end.', gauges.lingering);
  metrics.gauge('ingest_full_shards', 'Shards rejecting messages due to a full backlog.', gauges.fullShards);
  metrics.gauge(
    'ingest_behind_shards',
    'Shards whose detection lag is high enough to throttle heavy senders.',
    gauges.behindShards,
  );
  metrics.gauge('verify_threads', 'Signature verification threads.', gauges.verifyThreads);
  metrics.gauge('verify_queue_depth', 'Envelopes queued for verification.', gauges.verifyWaiting);
  metrics.gauge('admit_queue_depth', 'Envelopes queued for writing to the log.', gauges.admitWaiting);
  metrics.gauge('ingest_registry_version', 'Version of the registry that this process uses.', gauges.registryVersion);
  if (gauges.mqttConnected !== undefined) {
    metrics.gauge('ingest_mqtt_connections', 'Established broker connections.', gauges.mqttConnected);
  }
  metrics.gauge('ingest_known_identities', 'API keys and devices in the registry cache.', gauges.knownIdentities);
  metrics.gauge(
    'ingest_rate_limit_allowances',
    'Devices and addresses that have used some of their allowance.',
    gauges.knownAllowances,
  );
  metrics.gauge(
    'ingest_blocked_sources',
    'Addresses, and devices at addresses, that are blocked for failures.',
    gauges.blocks,
  );
  metrics.gauge(
    'ingest_suspects',
    'Addresses, and devices at addresses, with a non-zero failure score.',
    gauges.suspects,
  );
  metrics.gauge(
    'ingest_blocked_networks',
    'Networks that operators have blocked, including expired blocks.',
    gauges.blockedNetworks,
  );
}

/**
 * Registers all of the service's metrics without values, to generate docs/metrics.md.
 * @public
 */
export function registerMetricsForDocs(registry: Registry): void {
  createIngestMetrics(registry);
  createBlockingMetrics(registry);
  registerIngestGauges(registry, PLACEHOLDER_GAUGES);
}
