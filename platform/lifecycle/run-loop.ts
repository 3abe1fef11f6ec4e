import type { Logger } from '../log/logger.ts';
import type { LoopMetrics } from './loop-metrics.ts';
import { afterPause, type Activity, type Pace } from './ticks.ts';

const FIRST_WAIT_MS = 50;
const MAX_WAIT_MS = 2000;

/** Exponential backoff with full jitter, capped at two seconds. */
class Backoff {
  #boundMs = FIRST_WAIT_MS;

  reset(): void {
    this.#boundMs = FIRST_WAIT_MS;
  }

  nextWaitMs(): number {
    const waitMs = Math.random() * this.#boundMs;
    this.#boundMs = Math.min(MAX_WAIT_MS, this.#boundMs * 2);
    return waitMs;
  }
}

export interface LoopOptions {
  readonly name: string;
  readonly log: Logger;
  /** One iteration. A failure is logged once per outage and retried with backoff. `true` counts as activity. */
  readonly pass: (signal: AbortSignal) => Promise<unknown>;
  /** Pause after a successful pass; none by default. */
  readonly pauseMs?: number | undefined;
  readonly idle?: Pace['idle'];
  /** Signals that a dependency is back, which ends the backoff and resets it. */
  readonly retryOn?: Activity;
  readonly metrics?: LoopMetrics;
}

/** Repeats a pass until stopped and retries failures, so that a dependency's outage never requires a restart. */
export class RunLoop {
  readonly #options: LoopOptions;
  readonly #abort = new AbortController();
  #running: Promise<void> | undefined;
  #failing = false;
  #endPause: (() => void) | undefined;

  constructor(options: LoopOptions) {
    this.#options = options;
    options.metrics?.watch(options.name, () => this.healthy);
  }

  get healthy(): boolean {
    return this.#running !== undefined && !this.#failing;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Resolves when the current pass has finished. */
  async close(): Promise<void> {
    this.#abort.abort();
    this.#endPause?.();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { log, name, pass, pauseMs, idle, retryOn, metrics } = this.#options;
    const { signal } = this.#abort;
    const backoff = new Backoff();
    let failedMs = Infinity;
    while (!signal.aborted) {
      try {
        const startedMs = performance.now();
        if ((await pass(signal)) === true) idle?.until.note();
        metrics?.passSeconds.observe({ loop: name }, (performance.now() - startedMs) / 1000);
        if (this.#failing) log.info({ loop: name }, 'works again');
        this.#failing = false;
        backoff.reset();
        if (pauseMs !== undefined && !isAborted(signal)) await this.#pause({ pauseMs, idle }, startedMs);
      } catch (error) {
        if (isAborted(signal)) return;
        if (!this.#failing) log.error({ err: error, loop: name }, 'failed, trying again');
        this.#failing = true;
        metrics?.failures.inc({ loop: name });
        if (retryOn !== undefined && retryOn.lastMs >= failedMs) backoff.reset();
        failedMs = performance.now();
        await this.#backOff(backoff.nextWaitMs());
      }
    }
  }

  async #backOff(waitMs: number): Promise<void> {
    const sleepers = this.#options.retryOn?.sleepers;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        sleepers?.delete(end);
        resolve();
      };
      const timer = setTimeout(end, waitMs);
      sleepers?.add(end);
      this.#endPause = end;
    });
  }

  async #pause(pace: Pace, startedMs: number): Promise<void> {
    let cancel: (() => void) | undefined;
    await new Promise<void>((resolve) => (cancel = afterPause(pace, startedMs, (this.#endPause = resolve))));
    cancel?.();
  }
}

/** A function call defeats TypeScript's narrowing of `signal.aborted` across an await. */
function isAborted(signal: AbortSignal): boolean {
  return signal.aborted;
}
