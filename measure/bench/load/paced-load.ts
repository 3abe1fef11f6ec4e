import { setTimeout as delay } from 'node:timers/promises';
import { localAddressOf } from '../../../firmware-sim/transport/local-address.ts';
import { HttpLoadConnection } from './load-connection.ts';
import { createHistogram } from '../../../firmware-sim/report/tally.ts';

export interface OpenLoopOptions {
  readonly port: number;
  /** Requests per connection, in send order. */
  readonly requests: readonly (readonly Buffer[])[];
  /** Total request rate across all connections. */
  readonly perS: number;
  /** Requests due during warm-up (key imports, JIT compilation) are counted but excluded from the latency. */
  readonly warmUpMs: number;
  readonly stop: AbortSignal;
}

export interface OpenLoopResult {
  /** Number of scheduled requests, with or without a response. */
  readonly due: number;
  readonly accepted: number;
  /** Measured from the scheduled send time, to avoid coordinated omission. */
  readonly p99Ms: number;
  readonly rejected: ReadonlyMap<number, number>;
}

interface Pacing {
  readonly connection: HttpLoadConnection;
  /** `performance.now()` at which each request is due. */
  readonly dueAt: (index: number) => number;
  sent: number;
}

const TICK_MS = 1;
const LAST_REPLY_MS = 2000;

/** Open-loop load: each request has a scheduled time, and any delay counts towards its latency. */
export class OpenLoopLoad {
  readonly #options: OpenLoopOptions;
  readonly #latencyUs = createHistogram();
  readonly #rejected = new Map<number, number>();
  #accepted = 0;

  constructor(options: OpenLoopOptions) {
    this.#options = options;
  }

  async run(): Promise<OpenLoopResult> {
    const { requests, stop } = this.#options;
    const startMs = performance.now();
    const pacings = requests.map((own, index) => this.#pace(own, index, startMs));
    await Promise.all(pacings.map(({ connection }) => connection.open()));
    const durationMs = ((requests[0]?.length ?? 0) * requests.length * 1000) / this.#options.perS;
    while (performance.now() < startMs + durationMs + LAST_REPLY_MS && this.#hasPending(pacings)) {
      for (const { connection } of pacings) connection.resume();
      await delay(TICK_MS);
      stop.throwIfAborted();
    }
    for (const { connection } of pacings) connection.abort('the time is over');
    return {
      due: requests.reduce((sum, own) => sum + own.length, 0),
      accepted: this.#accepted,
      p99Ms: this.#latencyUs.getValueAtPercentile(99) / 1000,
      rejected: this.#rejected,
    };
  }

  #hasPending(pacings: readonly Pacing[]): boolean {
    return pacings.some(({ connection, sent }, index) => {
      return !connection.isIdle || sent < (this.#options.requests[index]?.length ?? 0);
    });
  }

  #pace(requests: readonly Buffer[], index: number, startMs: number): Pacing {
    const everyMs = (1000 * this.#options.requests.length) / this.#options.perS;
    const dueAt = (sent: number) => startMs + everyMs * (sent + index / this.#options.requests.length);
    const target = { port: this.#options.port, localAddress: localAddressOf(index) };
    const connection = new HttpLoadConnection(target, {
      next: () => {
        const request = requests[pacing.sent];
        if (request === undefined || performance.now() < dueAt(pacing.sent)) return 'later';
        pacing.sent += 1;
        return request;
      },
      replied: ({ status }, _, nowMs) => {
        if (status === 202) this.#accepted += 1;
        else this.#rejected.set(status, (this.#rejected.get(status) ?? 0) + 1);
        const dueMs = dueAt(pacing.sent - 1);
        if (dueMs < startMs + this.#options.warmUpMs) return;
        this.#latencyUs.recordValue(Math.round((nowMs - dueMs) * 1000));
      },
      broken: () => this.#rejected.set(0, (this.#rejected.get(0) ?? 0) + 1),
      ended: () => undefined,
    });
    const pacing: Pacing = { connection, dueAt, sent: 0 };
    return pacing;
  }
}
