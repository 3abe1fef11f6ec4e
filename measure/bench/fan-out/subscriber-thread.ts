import { once } from 'node:events';
import { extname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { z } from 'zod';
import type { SubscriberPoolOptions, DeliveryCounts } from './subscriber-pool.ts';

const resultSchema = z.object({
  delivered: z.number(),
  alerts: z.array(z.object({ sockets: z.number(), lastAtMs: z.number() })),
  closed: z.number(),
});

const POLL_MS = 50;

export class SubscriberThread implements AsyncDisposable {
  readonly #thread: Worker;

  private constructor(thread: Worker) {
    this.#thread = thread;
  }

  /** Resolves once all subscribers are connected. */
  static async open(options: SubscriberPoolOptions): Promise<SubscriberThread> {
    const file = new URL(`./crowd-thread${extname(import.meta.url)}`, import.meta.url);
    const thread = new Worker(file, { workerData: options });
    await once(thread, 'message');
    return new SubscriberThread(thread);
  }

  async untilLive(sockets: number, deadlineMs: number): Promise<void> {
    const deadline = performance.now() + deadlineMs;
    for (;;) {
      const lives = z.number().parse(await this.#request('lives'));
      if (lives >= sockets) return;
      if (performance.now() > deadline) throw new Error(`${lives} of ${sockets} subscribers are live`);
      await delay(POLL_MS);
    }
  }

  /** Alerts delivered across all sockets since the last `take`. */
  async delivered(): Promise<number> {
    return z.number().parse(await this.#request('delivered'));
  }

  /** Returns and resets the delivery counts. */
  async take(): Promise<DeliveryCounts> {
    return resultSchema.parse(await this.#request('take'));
  }

  async #request(command: string): Promise<unknown> {
    const response = once(this.#thread, 'message');
    this.#thread.postMessage(command);
    const [value] = (await response) as unknown[];
    return value;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#thread.terminate();
  }
}
