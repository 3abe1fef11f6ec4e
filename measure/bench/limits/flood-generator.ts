import { HttpLoadConnection } from '../load/load-connection.ts';
import { readThreadCpuMs } from '../process-cost.ts';

export interface FloodResult {
  /** Responses per second. */
  readonly perS: number;
  /** Responses by status. */
  readonly statuses: ReadonlyMap<number, number>;
  /** CPU cores that the flood generator used. */
  readonly cores: number;
}

export interface FloodSender {
  readonly localAddress: string;
  /** Sent in a cycle. */
  readonly requests: readonly Uint8Array[];
}

export interface FloodOptions {
  readonly port: number;
  /** One per connection. */
  readonly senders: readonly FloodSender[];
}

/** Closed-loop flood that ignores Retry-After and reconnects when the server closes a connection. */
export class FloodGenerator {
  readonly #options: FloodOptions;
  readonly #statuses = new Map<number, number>();
  readonly #connections = new Set<HttpLoadConnection>();
  readonly #startedMs = performance.now();
  readonly #startCpuMs = readThreadCpuMs();
  #stopped = false;

  constructor(options: FloodOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    await Promise.all(this.#options.senders.map((sender) => this.#connect(sender)));
  }

  stop(): FloodResult {
    this.#stopped = true;
    for (const connection of this.#connections) connection.abort('the time is over');
    const replies = [...this.#statuses.values()].reduce((sum, count) => sum + count, 0);
    const elapsedMs = performance.now() - this.#startedMs;
    const cores = (readThreadCpuMs() - this.#startCpuMs) / elapsedMs;
    return { perS: (replies * 1000) / elapsedMs, statuses: this.#statuses, cores };
  }

  async #connect(sender: FloodSender): Promise<void> {
    const requests = sender.requests.map((bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    let sent = 0;
    const connection = new HttpLoadConnection(
      { port: this.#options.port, localAddress: sender.localAddress },
      {
        next: () => requests[sent++ % requests.length],
        replied: ({ status }) => this.#statuses.set(status, (this.#statuses.get(status) ?? 0) + 1),
        broken: () => undefined,
        ended: () => {
          this.#connections.delete(connection);
          if (!this.#stopped) void this.#connect(sender);
        },
      },
    );
    this.#connections.add(connection);
    await connection.open();
    connection.start();
  }
}
