import { MAX_NOTIFICATION_AGE_MS } from '../../../contracts/alerts/alert-transition.ts';
import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { createBacklogReader, type BacklogReader } from '../../../platform/redis/stream-backlog.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';

/** Minimum age of a trimmed entry; longer than a worker failover. */
const MIN_ENTRY_AGE_MS = 30_000;
/** Maximum number of unread entries counted to verify a group's lag; far below ingest's backlog limit. */
const MAX_COUNTED_ENTRIES = 200;

/**
 * Trims log entries that have been both stored and evaluated, and repairs consumer group lag. Never trims by length, so
 * unstored entries are never lost.
 */
export class ShardLogTrimmer {
  readonly #trim: RedisScript;
  readonly #correctLag: RedisScript;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;
  readonly #readBacklog: BacklogReader;
  #isLosing = false;

  constructor(redis: Redis, { metrics, log }: Pick<WorkerObservability, 'metrics' | 'log'>) {
    this.#log = log;
    this.#readBacklog = createBacklogReader(redis);
    this.#trim = defineLuaScript(redis, 'ttTrim', 'trim.lua', import.meta.url);
    this.#correctLag = defineLuaScript(redis, 'ttCorrectLag', 'correct-lag.lua', import.meta.url);
    this.#metrics = metrics;
  }

  /** Trims shards sequentially, since a long trim blocks Redis and nothing waits for the result. */
  async trim(shards: Iterable<number>): Promise<void> {
    for (const shard of shards) {
      await this.#correct(redisKeys.readings(shard), consumerGroups.persist);
      const deleted = await this.#trim(
        [redisKeys.readings(shard), redisKeys.detect(shard)],
        [consumerGroups.persist, CHECKPOINT_CURSOR_FIELD, MIN_ENTRY_AGE_MS],
      );
      this.#metrics.logTrimmed.inc(Number(deleted));
    }
  }

  /**
   * Trims stored alert transitions older than `retentionMs`. Transitions that the notifier has not processed are
   * retained for up to a day.
   */
  async trimAlerts(retentionMs: number): Promise<void> {
    const [unnotified] = await this.#readBacklog([{ key: redisKeys.alerts, group: consumerGroups.notify }]);
    const unnotifiedMs =
      unnotified === undefined || unnotified.entries === 0 ? 0 : unnotified.ageS * 1000 + MIN_ENTRY_AGE_MS;
    const isLosing = unnotifiedMs > Math.max(retentionMs, MAX_NOTIFICATION_AGE_MS);
    if (isLosing && !this.#isLosing) {
      this.#log.error(
        { entries: unnotified?.entries },
        'no notifier has run for a day: trimming alerts for which no notification was sent',
      );
    }
    this.#isLosing = isLosing;
    const neededMs = Math.max(retentionMs, Math.min(unnotifiedMs, MAX_NOTIFICATION_AGE_MS));
    await this.#trim([redisKeys.alerts], [consumerGroups.storeAlerts, '', Math.ceil(neededMs)]);
  }

  /** Repairs the lag of the storage group, without waiting for the next trim. */
  async correctShardLags(shards: Iterable<number>): Promise<void> {
    await Promise.all([...shards].map((shard) => this.#correct(redisKeys.readings(shard), consumerGroups.persist)));
  }

  /** Repairs the lag of the consumer groups on the global (unsharded) streams. */
  async correctGlobalLags(): Promise<void> {
    await this.#correct(redisKeys.alerts, consumerGroups.storeAlerts);
    await this.#correct(redisKeys.requests, consumerGroups.executeRequests);
    await this.#correct(redisKeys.securityEvents, consumerGroups.storeSecurityEvents);
  }

  async #correct(stream: string, group: string): Promise<void> {
    await this.#correctLag([stream], [group, MAX_COUNTED_ENTRIES]);
  }
}
