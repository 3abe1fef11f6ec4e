import type { Counter, Histogram } from 'prom-client';
import type { Logger } from '../../platform/log/logger.ts';
import type { IngestMetrics } from './metrics.ts';
import type { HttpOutcome, RejectedOutcome } from './outcome.ts';
import type { RejectionLog } from './rejections/rejection-log.ts';
import type { SenderHints } from './rejections/rejected-sender.ts';

/** Records the outcome of each message in the metrics, the log and the rejection log. */
export class IngestOutcomeRecorder {
  readonly #metrics: IngestMetrics;
  readonly #log: Logger;
  readonly #rejections: RejectionLog;
  readonly #transport: 'http' | 'mqtt';
  /** Cached child counters: a lookup by labels costs more than the increment. */
  readonly #counters = new Map<string, Counter.Internal>();
  readonly #seconds: Histogram.Internal<'transport'>;

  constructor(transport: 'http' | 'mqtt', metrics: IngestMetrics, log: Logger, rejections: RejectionLog) {
    this.#rejections = rejections;
    this.#transport = transport;
    this.#metrics = metrics;
    this.#log = log;
    this.#seconds = metrics.requestSeconds.labels(transport);
  }

  /**
   * @param startedMs Unix milliseconds
   * @param sender undefined if the headers could not be parsed
   */
  record(outcome: HttpOutcome, startedMs: number, sender: SenderHints | undefined): void {
    const code = outcome.kind === 'rejected' ? outcome.code : outcome.kind;
    this.#counterOf(code).inc();
    this.#seconds.observe((Date.now() - startedMs) / 1000);
    if (outcome.kind === 'accepted') this.#metrics.readings.inc(outcome.readings);
    if (outcome.kind !== 'rejected') return;
    this.#recordRejection(outcome);
    this.#rejections.record(sender, outcome);
  }

  #recordRejection({ code, cause, rateLimit }: RejectedOutcome): void {
    const { rateLimited, reducedCapacity } = this.#metrics;
    if (code === 'quota-exceeded' && rateLimit !== undefined) rateLimited.inc({ policy: rateLimit.policy.name });
    if (cause !== undefined) reducedCapacity.inc({ cause });
    this.#log.debug({ transport: this.#transport, code, cause }, 'rejected');
  }

  #counterOf(code: string): Counter.Internal {
    let counter = this.#counters.get(code);
    if (counter === undefined) {
      counter = this.#metrics.requests.labels(this.#transport, code);
      this.#counters.set(code, counter);
    }
    return counter;
  }

  /** Logs an internal error. The sender is asked to retry. */
  recordError(error: unknown): void {
    this.#log.error({ err: error, transport: this.#transport }, 'failed to process a message');
  }
}
