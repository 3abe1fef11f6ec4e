import { setTimeout as delay } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';

export interface ReconnectStormResult {
  /** Clients that reconnected before the deadline. */
  readonly back: number;
  /** Seconds from the disconnect until the last client was live again. */
  readonly lastBackS: number;
  /** Number of `gap` events that clients received. */
  readonly gaps: number;
}

const POLL_MS = 50;

export class ReconnectStorm implements Disposable {
  readonly #clients: AlertClient[] = [];
  #gaps = 0;

  /** Connects the clients as fast as the server admits them, and waits until all are live. */
  async connect(url: string, clients: number, deadlineMs: number): Promise<void> {
    for (let index = 0; index < clients; index += 1) {
      const client = new AlertClient({ url, WebSocket });
      client.on('gap', () => (this.#gaps += 1));
      this.#clients.push(client);
      if (index % 50 === 49) await delay(10);
    }
    const { back } = await this.#untilLive(deadlineMs);
    if (back < clients) throw new Error(`${back} of ${clients} clients could connect`);
  }

  /** @param lose drops all connections and makes the server available again */
  async run(lose: () => Promise<void>, deadlineMs: number): Promise<ReconnectStormResult> {
    const lost = lose();
    while (this.#live() === this.#clients.length) await delay(POLL_MS);
    const result = await this.#untilLive(deadlineMs);
    await lost;
    return result;
  }

  #live(): number {
    return this.#clients.filter(({ state }) => state === 'live').length;
  }

  async #untilLive(deadlineMs: number): Promise<ReconnectStormResult> {
    const startedMs = performance.now();
    await waitUntil(() => this.#live() === this.#clients.length, { withinMs: deadlineMs, everyMs: POLL_MS });
    return { back: this.#live(), lastBackS: (performance.now() - startedMs) / 1000, gaps: this.#gaps };
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients) client.close();
  }
}
