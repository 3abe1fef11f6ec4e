import type { Counter, Registry } from 'prom-client';
import { MetricFactory } from '../../platform/metrics/metric-factory.ts';

const DISCARD_REASONS = ['overflow', 'disk_full', 'expired', 'rejected', 'not_adopted'] as const;

const GAUGES = {
  queueBytes: ['gateway_queue_bytes', 'Size of the queue on disk.'],
  queueLimitBytes: ['gateway_queue_limit_bytes', 'Size at which the oldest readings are discarded.'],
  queueReadings: ['gateway_queue_readings', 'Readings that ingest has not accepted yet.'],
  backlogS: ['gateway_queue_backlog_seconds', 'How long the oldest queued reading has waited.'],
  capacityS: ['gateway_queue_capacity_seconds', 'Outage that the queue covers at the current rate; NaN until known.'],
  isDiskFailing: ['gateway_disk_failing', '1 while the queue cannot be written.'],
  isIngestUp: ['gateway_ingest_up', '1 while ingest is reachable.'],
  isApiUp: ['gateway_api_up', '1 while the last report to the API succeeded.'],
  inputsDown: ['gateway_inputs_down', 'Configured inputs that are not connected, such as the broker.'],
  isCatchingUp: ['gateway_broker_catching_up', "1 while messages may come from the broker's backlog, and cannot vote."],
  adopted: ['gateway_devices_adopted', 'Devices that this gateway signs for.'],
  clockOffsetS: ['gateway_clock_offset_seconds', "The platform's time minus the system time."],
} as const;

export type GatewayGauges = Readonly<Record<keyof typeof GAUGES, number | boolean>>;

export class GatewayMetrics {
  readonly messages: Counter<'format'>;
  readonly decodeDrops: Counter<'reason'>;
  readonly redeliveries: Counter;
  readonly queued: Counter;
  readonly sent: Counter;
  readonly discarded: Counter<'reason'>;
  readonly damaged: Counter;

  constructor(registry: Registry, read?: () => GatewayGauges) {
    const create = new MetricFactory(registry);
    this.messages = create.counter('gateway_messages_total', 'Messages received, by format.', ['format']);
    this.decodeDrops = create.counter(
      'gateway_decode_drops_total',
      'Messages or values that produced no reading, by reason.',
      ['reason'],
    );
    this.redeliveries = create.counter('gateway_redeliveries_total', 'Messages that the broker repeated; ignored.');
    this.queued = create.counter('gateway_readings_received_total', 'Readings decoded for adopted devices.');
    this.sent = create.counter('gateway_readings_sent_total', 'Readings that ingest accepted, including repetitions.');
    this.discarded = create.initialisedCounter(
      'gateway_readings_discarded_total',
      `Readings that will never be stored: ${DISCARD_REASONS.join(', ')}.`,
      'reason',
      DISCARD_REASONS,
    );
    this.damaged = create.counter('gateway_queue_damaged_entries_total', 'Queue entries skipped as torn or corrupt.');
    for (const [key, [name, help]] of Object.entries(GAUGES)) {
      create.gauge(name, help, () => Number(read?.()[key as keyof GatewayGauges]));
    }
  }
}
