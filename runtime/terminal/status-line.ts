import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { repeat } from '../../platform/lifecycle/ticks.ts';
import type { AlertListener } from './alert-listener.ts';
import { scrapeMetricsText, sumMetric } from './read-metrics.ts';
import type { StackSettings } from '../settings/settings.ts';

const TERMINAL_INTERVAL_MS = 1000;
const LOG_INTERVAL_MS = 10_000;

/** Shows throughput as a live line on a TTY; otherwise prints a line every 10 s. */
export class StatusLine {
  readonly #settings: StackSettings;
  readonly #alerts: AlertListener | undefined;
  readonly #output: NodeJS.WriteStream;
  #stop: (() => void) | undefined;
  #accepted = { count: 0, atMs: 0 };

  constructor(settings: StackSettings, alerts: AlertListener | undefined, output: NodeJS.WriteStream) {
    this.#settings = settings;
    this.#alerts = alerts;
    this.#output = output;
  }

  /** Assumes that the services have just started, with their counters at zero. */
  start(): void {
    this.#accepted = { count: 0, atMs: performance.now() };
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
    const line = [
      `accepted ${this.#rateOf(accepted).toFixed(0)}/s`,
      `stored ${stored.toLocaleString('en')}`,
      ...(this.#alerts === undefined ? [] : [`alerts delivered ${this.#alerts.delivered.toLocaleString('en')}`]),
    ].join(' · ');
    this.#output.write(this.#output.isTTY ? `\r\u001b[2K${line}` : `${line}\n`);
  }

  #rateOf(count: number): number {
    const before = this.#accepted;
    const atMs = performance.now();
    this.#accepted = { count, atMs };
    return ((count - before.count) * 1000) / (atMs - before.atMs);
  }
}
