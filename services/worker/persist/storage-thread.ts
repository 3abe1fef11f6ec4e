import { EventEmitter, once } from 'node:events';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { PoolMetrics } from '../../../platform/postgres/pool-metrics.ts';
import type { RedisMetrics } from '../../../platform/redis/redis-metrics.ts';
import type { PersistMetrics } from './persist-metrics.ts';
import type { PoolUsage, StorageMetricsUpdate, StorageThreadReply, StorageThreadRequest } from './thread-messages.ts';

export interface StorageThreadOptions {
  readonly metrics: PersistMetrics;
  readonly connections: RedisMetrics;
  readonly pools: PoolMetrics;
  /** Called if the thread exits unexpectedly, which indicates a bug. */
  readonly fail: (error: unknown) => void;
}

interface Settle {
  readonly resolve: (isBacklog: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** Mirrors the last reported status of a Redis connection in the thread. */
class RemoteConnection extends EventEmitter {
  status = 'connecting';
}

/** Main-thread handle of the thread that stores readings, which keeps storage off the detection event loop and heap. */
export class StorageThread {
  readonly #thread: Worker;
  readonly #options: StorageThreadOptions;
  readonly #pending = new Map<number, Settle>();
  readonly #connections = new Map<string, RemoteConnection>();
  readonly #pool: { -readonly [Count in keyof PoolUsage]: number } = { idleCount: 0, totalCount: 0, waitingCount: 0 };
  #lastId = 0;
  #isClosing = false;

  /** Starts the thread, which loads its configuration from the environment. */
  constructor(options: StorageThreadOptions) {
    this.#options = options;
    options.pools.watch('store', this.#pool);
    const file = new URL(`./storage-thread-main${extname(import.meta.url)}`, import.meta.url);
    this.#thread = new Worker(file);
    this.#thread.on('message', (message: StorageMetricsUpdate | StorageThreadReply) => this.#onMessage(message));
    this.#thread.on('error', (error) => this.#end(error));
    this.#thread.on('exit', () => this.#end(new Error('the storage thread exited')));
  }

  /** Runs one pass of a lane's `PersistLoop` in the thread. */
  pass(lane: number, shards: ReadonlyMap<number, number>, stop: AbortSignal): Promise<boolean> {
    const id = (this.#lastId += 1);
    const onStop = (): void => this.#thread.postMessage({ kind: 'stop', id } satisfies StorageThreadRequest);
    stop.addEventListener('abort', onStop, { once: true });
    return this.#request({ kind: 'pass', id, lane, shards }).finally(() => stop.removeEventListener('abort', onStop));
  }

  async flushClocks(): Promise<void> {
    await this.#request({ kind: 'flush-clocks', id: (this.#lastId += 1) });
  }

  /** Stops the thread. Call only when no pass is running. */
  async close(): Promise<void> {
    this.#isClosing = true;
    const ended = once(this.#thread, 'exit');
    this.#thread.postMessage({ kind: 'close' } satisfies StorageThreadRequest);
    await ended;
  }

  #request(request: Extract<StorageThreadRequest, { readonly id: number }>): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#pending.set(request.id, { resolve, reject });
      this.#thread.postMessage(request);
    });
  }

  #end(error: unknown): void {
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
    if (!this.#isClosing) this.#options.fail(error);
    this.#isClosing = true;
  }

  #onMessage(message: StorageMetricsUpdate | StorageThreadReply): void {
    const { metrics } = this.#options;
    switch (message.kind) {
      case 'done': {
        const settle = this.#pending.get(message.id);
        this.#pending.delete(message.id);
        if ('error' in message) settle?.reject(message.error);
        else settle?.resolve(message.isBacklog === true);
        return;
      }
      case 'stored':
        return metrics.readingsStored.inc(message.value);
      case 'known':
        return metrics.readingsKnown.inc(message.value);
      case 'rows':
        return metrics.persistRows.observe(message.value);
      case 'seconds':
        return metrics.persistSeconds.observe(message.value);
      case 'dead-letters':
        return metrics.deadLetters.inc({ reason: message.reason }, message.value);
      case 'pool':
        Object.assign(this.#pool, message);
        return;
      case 'connection':
        this.#connectionOf(message.name).status = message.status;
        if (message.event !== undefined) this.#connectionOf(message.name).emit(message.event);
    }
  }

  #connectionOf(name: string): RemoteConnection {
    const known = this.#connections.get(name);
    if (known !== undefined) return known;
    const connection = this.#options.connections.watch(name, new RemoteConnection());
    this.#connections.set(name, connection);
    return connection;
  }
}
