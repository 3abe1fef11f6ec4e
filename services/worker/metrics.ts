import { LoopMetrics } from '../../platform/lifecycle/loop-metrics.ts';
import { UNREAD } from '../../platform/metrics/unread.ts';
import { PoolMetrics } from '../../platform/postgres/pool-metrics.ts';
import type { Counter, Histogram, Registry } from 'prom-client';
import { DEAD_LETTER_REASONS } from '../../contracts/redis/dead-letter.ts';
import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { MetricSet, type Samples } from '../../platform/metrics/metric-set.ts';

export interface WorkerMetrics {
  readonly readingsStored: Counter;
  readonly readingsKnown: Counter;
  readonly persistSeconds: Histogram;
  readonly persistRows: Histogram;
  readonly deadLetters: Counter<'reason'>;
  readonly logTrimmed: Counter;
  readonly logLost: Counter;
  readonly leasesLost: Counter;
  readonly transitions: Counter<'rule_kind' | 'kind' | 'severity'>;
  readonly transitionsStored: Counter;
  readonly triggers: Counter<'rule'>;
  readonly detectSeconds: Histogram;
  readonly zonePacks: Counter<'zone'>;
  readonly requests: Counter<'kind' | 'outcome'>;
  readonly securityEvents: Counter;
  readonly projections: Counter;
  readonly partitionsDropped: Counter<'table'>;
  readonly rowsDeleted: Counter<'table'>;
}

/** What is read when it is scraped. */
export interface WorkerReadings {
  /** Of what this worker has. */
  readonly leases: () => Samples<'lease'>;
  readonly pendingEntries: () => Samples<'stream' | 'shard'>;
  readonly lagSeconds: () => Samples<'stream' | 'shard'>;
  readonly deadLetters: () => Samples<'shard'>;
  readonly detectLagSeconds: () => Samples<'shard'>;
  /** Empty for a worker that does not lead. */
  readonly associateLagSeconds: () => Samples<never>;
  readonly projectionStaleSeconds: () => number;
  readonly registryVersion: () => number;
  readonly shards: () => number;
  readonly clocksOff: () => number;
}

const PERSIST_S = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];
const PERSIST_ROWS = [1, 10, 100, 1000, 5000, 10_000, 20_000, 40_000];
const DECISION_S = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

export function createWorkerMetrics(registry: Registry): WorkerMetrics {
  const metrics = new MetricSet(registry);
  return {
    readingsStored: metrics.counter('persist_rows_total', 'Readings stored.'),
    readingsKnown: metrics.counter('persist_known_rows_total', 'Readings that were already stored.'),
    persistSeconds: metrics.histogram('persist_batch_duration_seconds', 'Time to store a batch.', PERSIST_S),
    persistRows: metrics.histogram('persist_batch_rows', 'Readings of a batch.', PERSIST_ROWS),
    deadLetters: metrics.counterOf(
      'dlq_entries_total',
      'Entries that cannot be stored, by reason.',
      'reason',
      DEAD_LETTER_REASONS,
    ),
    logTrimmed: metrics.counter(
      'log_trimmed_entries_total',
      'Log entries deleted because they are stored and checked by rules.',
    ),
    logLost: metrics.counter(
      'log_lost_entries_total',
      'Acknowledged entries that waited to be stored when their log was last seen before it was lost.',
    ),
    leasesLost: metrics.counter('leases_lost_total', 'Leases that expired before this worker renewed them.'),
    transitions: metrics.counter('alert_transitions_total', 'Changes of alerts that were published.', [
      'rule_kind',
      'kind',
      'severity',
    ]),
    transitionsStored: metrics.counter('alert_transitions_stored_total', 'Changes of alerts stored in the database.'),
    triggers: metrics.counter('triggers_total', 'Triggers of rules, which are votes for quorums.', ['rule']),
    detectSeconds: metrics.histogram(
      'alert_decision_seconds',
      'Time from the arrival of a reading to the change of an alert that it caused.',
      DECISION_S,
    ),
    zonePacks: metrics.counter(
      'zone_packs_total',
      'Packs from the devices of a zone. There is one series for each zone.',
      ['zone'],
    ),
    requests: metrics.counter(
      'registry_requests_total',
      'Enrolments and new keys of devices, by outcome: `done`, or the error code.',
      ['kind', 'outcome'],
    ),
    securityEvents: metrics.counter('security_events_stored_total', 'Security events stored in the database.'),
    projections: metrics.counter('projections_total', 'Versions of the registry that this worker copied to Redis.'),
    partitionsDropped: metrics.counter(
      'retention_dropped_partitions_total',
      'Partitions dropped because they are older than what is kept.',
      ['table'],
    ),
    rowsDeleted: metrics.counter(
      'retention_deleted_rows_total',
      'Rows deleted because they are older than what is kept.',
      ['table'],
    ),
  };
}

export function registerWorkerReadings(registry: Registry, readings: WorkerReadings): void {
  const metrics = new MetricSet(registry);
  metrics.readings(
    'leases_held',
    'Leases of this worker: shards (`shard`), and streams that one worker at a time takes care of.',
    ['lease'],
    readings.leases,
  );
  metrics.readings(
    'stream_pending_entries',
    'Entries that still have to be processed, in the streams of this worker.',
    ['stream', 'shard'],
    readings.pendingEntries,
  );
  metrics.readings(
    'stream_lag_seconds',
    'Age of the oldest entry that still has to be processed; 0 if there is none.',
    ['stream', 'shard'],
    readings.lagSeconds,
  );
  metrics.readings(
    'dlq_waiting_entries',
    'Dead letters in the shards of this worker.',
    ['shard'],
    readings.deadLetters,
  );
  metrics.readings(
    'detect_lag_seconds',
    'Time since rules had last seen the whole log of a shard, or since this worker took it over; normally below 2.',
    ['shard'],
    readings.detectLagSeconds,
  );
  metrics.readings(
    'associate_lag_seconds',
    'Time since the search for quorums had last seen all triggers; only from the worker that runs it.',
    [],
    readings.associateLagSeconds,
  );
  metrics.reading(
    'device_clocks_off',
    'Devices heard within a day whose clocks are more than 10 s off; the same from each worker.',
    readings.clocksOff,
  );
  metrics.reading('log_shards', 'Number of shards.', readings.shards);
  metrics.reading(
    'projection_stale_seconds',
    'Time since the copy of the registry in Redis was last up to date.',
    readings.projectionStaleSeconds,
  );
  metrics.reading(
    'registry_version',
    'Version of the registry in the database, as last read.',
    readings.registryVersion,
  );
}

/** @param receivedUs when the reading that caused it was accepted; undefined when time alone did */
export function observeTransition(
  metrics: WorkerMetrics,
  { rule_kind, kind, severity, decided_us: decidedUs }: Transition,
  receivedUs: number | undefined,
): void {
  metrics.transitions.inc({ rule_kind, kind, severity });
  if (receivedUs !== undefined) metrics.detectSeconds.observe((decidedUs - receivedUs) / 1e6);
}

/** Everything that the service measures, without values. docs/metrics.md is written from it. @public */
export function registerUnread(registry: Registry): void {
  createWorkerMetrics(registry);
  registerWorkerReadings(registry, UNREAD);
  new LoopMetrics(registry);
  new PoolMetrics(registry);
}
