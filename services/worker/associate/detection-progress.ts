import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { entryTimeMs } from '../../../contracts/redis/entry-time.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { ARRIVAL_GRACE_US } from '../../../core/detection/evaluation/timers.ts';
import { MAX_LIVE_DELAY_US } from '../../../core/detection/quorum/quorum-timeline.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const POLL_INTERVAL_MS = 1000;
/** While no shard has an unevaluated entry. Well below the delay at which triggers are held. */
const IDLE_POLL_INTERVAL_MS = 3000;
/** Replies that take longer, as from a failed cluster node, are used by a later pass. */
const POLL_WAIT_MS = 50;
const FIRST_POLL_WAIT_MS = 1000;
/** Association stops waiting for a shard that has made no progress for this long. */
const STALLED_AFTER_MS = 60_000;

interface ShardProgress {
  /** Log time (Unix microseconds) before which every entry has been evaluated and its triggers appended. */
  evaluatedUs: number;
  /** Monotonic time at which `evaluatedUs` last changed. */
  movedAtMs: number;
  isPolling: boolean;
}

/** Tracks how far detection has got in all shards, on any worker, by their checkpoints. */
export class DetectionProgress {
  readonly #redis: Redis;
  readonly #shards: readonly ShardProgress[];
  #dueMs = 0;

  constructor(redis: Redis, shardCount: number) {
    this.#redis = redis;
    const movedAtMs = performance.now();
    this.#shards = Array.from({ length: shardCount }, () => ({ evaluatedUs: 0, movedAtMs, isPolling: false }));
  }

  /**
   * Returns the time before which the triggers of all accepted readings are in the trigger stream, or Infinity if no
   * shard has a backlog.
   */
  async completeUs(): Promise<number> {
    if (performance.now() >= this.#dueMs || this.#completeUs() !== Infinity) {
      const waitMs = this.#dueMs === 0 ? FIRST_POLL_WAIT_MS : POLL_WAIT_MS;
      this.#dueMs = performance.now() + IDLE_POLL_INTERVAL_MS;
      const polls = Promise.allSettled(this.#shards.map((shard, number) => this.#poll(shard, number)));
      await awaitWithTimeout(waitMs, polls).catch(() => undefined);
    }
    return this.#completeUs();
  }

  #completeUs(): number {
    const moving = this.#shards.filter(({ movedAtMs }) => performance.now() - movedAtMs < STALLED_AFTER_MS);
    const oldestUs = Math.min(...moving.map(({ evaluatedUs }) => evaluatedUs));
    return Date.now() * 1000 - oldestUs <= MAX_LIVE_DELAY_US ? Infinity : oldestUs - ARRIVAL_GRACE_US;
  }

  async #poll(shard: ShardProgress, number: number): Promise<void> {
    if (shard.isPolling) return;
    shard.isPolling = true;
    try {
      const polledMs = Date.now();
      const position = (await this.#redis.hget(redisKeys.detect(number), CHECKPOINT_CURSOR_FIELD)) ?? '0';
      const [next] = await this.#redis.xrange(redisKeys.readings(number), `(${position}`, '+', 'COUNT', 1);
      if (next !== undefined) this.#dueMs = Math.min(this.#dueMs, performance.now() + POLL_INTERVAL_MS);
      const evaluatedUs = (next === undefined ? polledMs : entryTimeMs(...next)) * 1000;
      if (evaluatedUs !== shard.evaluatedUs) shard.movedAtMs = performance.now();
      shard.evaluatedUs = evaluatedUs;
    } finally {
      shard.isPolling = false;
    }
  }
}
