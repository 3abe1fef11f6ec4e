import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { repeat } from '../../platform/lifecycle/ticks.ts';
import type { AlertListener } from './alert-listener.ts';
import { scrapeMetricsText, sumMetric } from './read-metrics.ts';
import type { StackSettings } from '../settings/settings.ts';

const TERMINAL_INTERVAL_MS = 1000;
const LOG_INTERVAL_MS = 10_000;

/** Follows a service's counter, which begins at zero again when the service is restarted. */
class CounterIncrease {
  #last = 0;

  /** Returns the increase since the last call. */
  next(count: number): number {
    const increase = count < this.#last ? count : count - this.#last;
    this.#last = count;
    return increase;
  }
}

/** Shows throughput as a live line on a TTY; otherwise prints a line every 10 s. */
export class StatusLine {
  readonly #settings: StackSettings;
  readonly #alerts: AlertListener | undefined;
  readonly #output: NodeJS.WriteStream;
  #stop: (() => void) | undefined;
  readonly #accepted = new CounterIncrease();
  readonly #stored = new CounterIncrease();
  #storedTotal = 0;
  #shownAtMs = 0;

  constructor(settings: StackSettings, alerts: AlertListener | undefined, output: NodeJS.WriteStream) {
    this.#settings = settings;
    this.#alerts = alerts;
    this.#output = output;
  }

  /** Assumes that the services have just started, with their counters at zero. */
  start(): void {
    this.#shownAtMs = performance.now();
    const pauseMs = this.#output.isTTY ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS;
    this.#stop = repeat({ pauseMs, idle: UNTIL_COMMIT }, () => void this.#show().catch(() => undefined));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#stop === undefined) return;
    this.#stop();
    this.#stop = undefined;
    if (this.#output.isTTY) this.#output.write('\n');
    return Promise.resolve();
  }

  async #show(): Promise<void> {
    const { ingest, worker } = this.#settings.services;
    const read = async (port: number, name: string) => sumMetric(await scrapeMetricsText(port, undefined, name), name);
    const [accepted, stored] = await Promise.all([
      read(ingest.adminPort, 'ingest_readings_total'),
      read(worker.adminPort, 'persist_rows_total'),
    ]);
    if (this.#stop === undefined) return;
    const elapsedMs = performance.now() - this.#shownAtMs;
    this.#shownAtMs += elapsedMs;
    this.#storedTotal += this.#stored.next(stored);
    const line = [
      `accepted ${((this.#accepted.next(accepted) * 1000) / elapsedMs).toFixed(0)}/s`,
      `stored ${this.#storedTotal.toLocaleString('en')}`,
      ...(this.#alerts === undefined ? [] : [`alerts delivered ${this.#alerts.delivered.toLocaleString('en')}`]),
    ].join(' · ');
    this.#output.write(this.#output.isTTY ? `\r\u001b[2K${line}` : `${line}\n`);
  }
}
