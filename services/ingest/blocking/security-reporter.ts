import { randomUUID } from 'node:crypto';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { BlockingMetrics } from './blocking-metrics.ts';

/** The first incident of a series is reported immediately; repeats are aggregated into one event per interval. */
const REPORT_INTERVAL_MS = 10_000;
/** Maximum concurrent series, about 200 bytes each. Further incidents are reported without device and address. */
const MAX_SERIES = 500;
const MAX_PENDING = 500;

type Incident = Pick<SecurityEvent, 'kind' | 'code' | 'device' | 'address'>;

interface Series {
  readonly incident: Incident;
  count: number;
  lastMs: number;
  /** Earliest time of the next report, in Unix milliseconds. */
  dueMs: number;
}

export interface SecurityEventReporterOptions {
  readonly append: (events: readonly SecurityEvent[]) => Promise<void>;
  readonly metrics: BlockingMetrics;
  readonly log: Logger;
}

/** Aggregates security events and writes them off the request path, so that a flood of failures produces few events. */
export class SecurityEventReporter {
  readonly #options: SecurityEventReporterOptions;
  readonly #series = new Map<string, Series>();
  #pending: SecurityEvent[] = [];
  #sending: Promise<void> | undefined;

  constructor(options: SecurityEventReporterOptions) {
    this.#options = options;
  }

  /** Counts an incident towards an aggregated event. */
  count(incident: Incident, nowMs: number): void {
    const { kind, code, device, address } = incident;
    const key = `${kind} ${address ?? ''} ${device ?? ''}`;
    const existing = this.#series.get(key);
    if (existing !== undefined) this.#add(existing, nowMs);
    else if (this.#series.size < MAX_SERIES) this.#startSeries(key, incident, nowMs);
    else if (device !== null || address !== null)
      this.#countOverflow({ kind, code, device: null, address: null }, nowMs);
  }

  /** Queues an event that is not aggregated. */
  report(event: Omit<SecurityEvent, 'id'> & { readonly id?: string }): void {
    if (this.#pending.length < MAX_PENDING) this.#pending.push({ id: randomUUID(), ...event });
    else this.#options.metrics.eventsDropped.inc();
  }

  /**
   * Sends the events that are due, or all of them if `isLast`. Events that Redis does not accept are dropped and
   * counted.
   */
  async flush(nowMs: number, isLast = false): Promise<void> {
    if (this.#sending !== undefined && !isLast) return;
    await this.#sending;
    const events = [...this.#pending, ...this.#takeDue(nowMs, isLast)];
    this.#pending = [];
    if (events.length === 0) return;
    this.#sending = this.#send(events);
    await this.#sending;
    this.#sending = undefined;
  }

  #countOverflow(incident: Incident, nowMs: number): void {
    const key = `${incident.kind}  `;
    const existing = this.#series.get(key);
    if (existing === undefined) this.#startSeries(key, incident, nowMs);
    else this.#add(existing, nowMs);
  }

  #startSeries(key: string, incident: Incident, nowMs: number): void {
    this.#series.set(key, { incident, count: 1, lastMs: nowMs, dueMs: nowMs });
  }

  #add(series: Series, nowMs: number): void {
    series.count += 1;
    series.lastMs = nowMs;
  }

  #takeDue(nowMs: number, all: boolean): SecurityEvent[] {
    const events: SecurityEvent[] = [];
    for (const [key, series] of this.#series) {
      if (!all && nowMs < series.dueMs) continue;
      if (series.count === 0) {
        this.#series.delete(key);
        continue;
      }
      const { incident, count, lastMs } = series;
      events.push({ id: randomUUID(), ...incident, at_ms: lastMs, actor: 'ingest', detail: { count } });
      series.count = 0;
      series.dueMs = nowMs + REPORT_INTERVAL_MS;
    }
    return events;
  }

  async #send(events: readonly SecurityEvent[]): Promise<void> {
    const { append, metrics, log } = this.#options;
    try {
      await append(events);
      for (const { kind } of events) metrics.events.inc({ kind });
    } catch (error) {
      metrics.eventsDropped.inc(events.length);
      log.debug({ err: error, events: events.length }, 'failed to report security events');
    }
  }
}
