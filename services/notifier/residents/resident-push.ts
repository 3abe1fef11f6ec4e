import { randomUUID } from 'node:crypto';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Counter } from 'prom-client';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { PushStores } from '../../../control/residents/push-key.ts';
import { countPushSubscribers } from '../../../control/residents/push-subscribers.ts';
import { PushSubscriberSync } from '../../../control/residents/push-sync.ts';
import type { RedisScript } from '../../../platform/redis/script.ts';
import { Activity } from '../../../platform/lifecycle/ticks.ts';
import { isDozing, UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import type { NotifierConfig } from '../config.ts';
import { defineLeadScript } from './lead-script.ts';
import { PUSH_OUTCOMES, type PushCounts, type PushThreadCommand, type PushThreadData } from './thread-messages.ts';

/** Bounds the pause in sending after the leader crashes. */
const LEASE_MS = 2000;
export const PUSH_LEASE_RENEWAL_MS = 1000 / 3;

export interface ResidentPushOptions {
  readonly stores: PushStores;
  readonly config: NotifierConfig;
  readonly attempts: Counter<'outcome'>;
  /** Called if the thread throws, which indicates a bug. */
  readonly fail: (error: unknown) => void;
}

/**
 * The main thread's part in pushing to residents. It has its own lease, because the coordinator may be a release
 * without this feature. The thread starts with the first subscriber.
 */
export class ResidentPush {
  subscribers = 0;
  /** Noted while there are subscribers. */
  readonly activity = new Activity();
  readonly #options: ResidentPushOptions;
  readonly #process = randomUUID();
  readonly #lead: RedisScript;
  readonly #sync: PushSubscriberSync;
  #thread: { readonly worker: Worker; readonly exited: Promise<unknown> } | undefined;
  /** Unchanged while Redis is down, so that the leader goes on sending. */
  #isLeader = false;
  #isClosed = false;

  constructor(options: ResidentPushOptions) {
    this.#options = options;
    this.#lead = defineLeadScript(options.stores.redis);
    this.#sync = new PushSubscriberSync(options.stores);
  }

  async renewLease(): Promise<void> {
    // Redis would write the lease's expiry to the disk.
    const leaseMs = LEASE_MS + (isDozing() ? UNTIL_COMMIT.pauseMs : 0);
    const [isLeader, subscribers] = await Promise.all([
      this.#lead([redisKeys.pushLease], [this.#process, leaseMs]),
      countPushSubscribers(this.#options.stores),
    ]);
    if (subscribers > 0 || this.subscribers > 0) this.activity.note();
    [this.#isLeader, this.subscribers] = [isLeader === 1, subscribers];
    if (this.#isClosed) return;
    if (this.subscribers > 0) this.#thread ??= this.#startThread();
    this.#command(this.#isLeader ? 'lead' : 'stand-by');
  }

  async syncDatabase(): Promise<void> {
    if (this.#isLeader) await this.#sync.pass();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#command('close');
    await this.#thread?.exited;
    // Not awaited: if Redis is down, the lease expires.
    this.#lead([redisKeys.pushLease], [this.#process, 0]).catch(() => undefined);
  }

  #command(command: PushThreadCommand): void {
    this.#thread?.worker.postMessage(command);
  }

  #startThread() {
    const { config, attempts, fail } = this.#options;
    const workerData: PushThreadData = {
      redisUrl: config.REDIS_URL,
      logLevel: config.TELLTALE_LOG_LEVEL,
      keyRing: config.TELLTALE_API_KEY_RING,
      allowedNetworks: config.TELLTALE_NOTIFIER_ALLOWED_NETWORKS.map(([ip, bits]) => `${ip.toString()}/${bits}`),
      proxy: config.TELLTALE_NOTIFIER_HTTP_PROXY,
      noProxy: config.TELLTALE_NOTIFIER_NO_PROXY,
      publicUrl: config.TELLTALE_API_PUBLIC_URL,
    };
    const worker = new Worker(new URL(`./push-thread${extname(import.meta.url)}`, import.meta.url), { workerData });
    worker.on('error', fail).on('message', (counts: PushCounts) => {
      for (const outcome of PUSH_OUTCOMES) attempts.inc({ outcome }, counts[outcome]);
    });
    return { worker, exited: new Promise((resolve) => worker.once('exit', resolve)) };
  }
}
