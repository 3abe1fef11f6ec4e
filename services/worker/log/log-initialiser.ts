import type { Pool } from 'pg';
import { MAX_CLOCK_AHEAD_MS, serialiseShardEpoch } from '../../../contracts/redis/shard-epoch.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { mgetAcrossShards } from '../../../platform/redis/shard-batches.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { ShardEpochStore } from './shard-epoch-store.ts';

/**
 * Ensures that every shard's log has an epoch and its consumer groups. Ingest accepts nothing for a shard without an
 * epoch.
 */
export class ShardLogInitialiser {
  readonly #redis: Redis;
  readonly #records: ShardEpochStore;
  readonly #shards: readonly number[];
  readonly #log: Logger;
  /** The epochs known to be recorded in the database, by shard, in their Redis format. */
  readonly #recorded = new Map<number, string>();

  constructor(redis: Redis, database: Pool, shardCount: number, log: Logger) {
    this.#redis = redis;
    this.#records = new ShardEpochStore(database);
    this.#shards = Array.from({ length: shardCount }, (_, shard) => shard);
    this.#log = log;
  }

  async check(): Promise<void> {
    const epochs = await mgetAcrossShards(this.#redis, this.#shards.map(redisKeys.epoch));
    const missing = this.#shards.filter((shard) => epochs[shard] === null);
    if (missing.length > 0) await this.#startEpochs(missing);
    else await this.#recordExistingEpochs(epochs);
    await Promise.all([
      this.#createGroup(redisKeys.alerts, consumerGroups.storeAlerts),
      this.#createGroup(redisKeys.requests, consumerGroups.executeRequests),
      this.#createGroup(redisKeys.securityEvents, consumerGroups.storeSecurityEvents),
    ]);
  }

  /**
   * Starts a new epoch for each shard. Unless the database shows that this is the shard's first log, older envelopes
   * are rejected as possible replays. The epoch is recorded first, so that a crash or a database outage errs on the
   * safe side. One query covers all shards, so an outage costs one timeout.
   */
  async #startEpochs(shards: readonly number[]): Promise<void> {
    for (const shard of shards) await this.#createGroup(redisKeys.readings(shard), consumerGroups.persist);
    const createdMs = Date.now();
    const first = await this.#recordNewEpochs(shards, createdMs);
    for (const shard of shards) {
      const refuseAtOrBeforeMs = first.has(shard) ? 0 : createdMs + MAX_CLOCK_AHEAD_MS;
      await this.#redis.setnx(
        redisKeys.epoch(shard),
        serialiseShardEpoch({ createdMs, rejectAtOrBeforeMs: refuseAtOrBeforeMs }),
      );
      if (first.has(shard)) this.#log.debug({ shard }, 'initialised the log of a shard');
      else this.#log.warn({ shard }, 'the log of a shard was lost; the new log rejects older envelopes');
    }
  }

  async #recordNewEpochs(shards: readonly number[], createdMs: number): Promise<ReadonlySet<number>> {
    try {
      return await this.#records.add(shards.map((shard) => ({ shard, createdMs: String(createdMs) })));
    } catch (error) {
      this.#log.warn({ err: error }, 'the database is unreachable; initialising logs as if earlier ones had been lost');
      return new Set();
    }
  }

  /**
   * Records epochs that began while the database was down or was a different one. Otherwise their loss would look like
   * a first start.
   */
  async #recordExistingEpochs(epochs: readonly (string | null)[]): Promise<void> {
    const unrecorded = [...epochs.entries()].flatMap(([shard, epoch]) =>
      epoch === null || this.#recorded.get(shard) === epoch ? [] : [{ shard, epoch }],
    );
    if (unrecorded.length === 0) return;
    try {
      await this.#records.add(unrecorded.map(({ shard, epoch }) => ({ shard, createdMs: createdOf(epoch) })));
    } catch (error) {
      this.#log.debug({ err: error }, 'the database is unreachable; log epochs will be recorded later');
      return;
    }
    for (const { shard, epoch } of unrecorded) this.#recorded.set(shard, epoch);
  }

  async #createGroup(stream: string, group: string): Promise<void> {
    try {
      await this.#redis.xgroup('CREATE', stream, group, '0', 'MKSTREAM');
    } catch (error) {
      if (!(error instanceof Error && error.message.startsWith('BUSYGROUP'))) throw error;
    }
  }
}

function createdOf(epoch: string): string {
  return epoch.split(':')[0] ?? '';
}
