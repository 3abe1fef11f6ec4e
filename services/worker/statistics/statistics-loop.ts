import {
  ingestCountsField,
  parseLastSeenByDevice,
  parseIngestCounts,
  parseRejectionCounts,
  type IngestCounts,
} from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { connectionStatusOf } from '../../../core/telemetry/last-seen.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { loadExpectedReportingLookup } from '../../../platform/redis/read-expected-reporting.ts';
import type { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import type { StatisticsStore, DeviceUptimeSample } from './statistics-store.ts';

const SAMPLE_INTERVAL_MS = 60_000;
/** Counters of a 15-minute bucket no longer change after this time, and are deleted from Redis. */
const BUCKET_CLOSED_AFTER_S = 8 * 3600;

/**
 * Copies message and rejection counters from Redis to the database, and samples once a minute which devices are online.
 */
export class StatisticsLoop {
  readonly #redis: Redis;
  readonly #shards: readonly number[];
  readonly #store: StatisticsStore;
  readonly #partitions: PartitionCreator;
  /** The counters last written by this worker, by hash field, to skip unchanged ones. */
  #stored: ReadonlyMap<string, string> = new Map();
  #sampleDueMs = 0;

  constructor(redis: Redis, shards: readonly number[], store: StatisticsStore, partitions: PartitionCreator) {
    this.#redis = redis;
    this.#shards = shards;
    this.#store = store;
    this.#partitions = partitions;
  }

  async pass(): Promise<void> {
    const nowMs = Date.now();
    const intake = await this.#readIntake(nowMs);
    const counts = parseRejectionCounts(await this.#redis.hgetall(redisKeys.rejectionCounts));
    const isNew = ([field, each]: readonly [string, object]) => this.#stored.get(field) !== JSON.stringify(each);
    await this.#store.storeIntake([...intake].filter(isNew).map(([, each]) => each));
    await this.#store.storeRejections([...counts].filter(isNew).map(([, each]) => each));
    this.#stored = new Map([...intake, ...counts].map(([field, each]) => [field, JSON.stringify(each)]));
    const closed = [...counts].flatMap(([field, { fromS }]) => (isClosed(fromS, nowMs) ? [field] : []));
    if (closed.length > 0) await this.#redis.hdel(redisKeys.rejectionCounts, ...closed);
    if (nowMs < this.#sampleDueMs) return;
    await this.#sample(nowMs);
    this.#sampleDueMs = nowMs + SAMPLE_INTERVAL_MS;
  }

  /**
   * Sums the message counters of all shards. Rejects if any shard is unreadable, so that no partial total is stored.
   */
  async #readIntake(nowMs: number): Promise<ReadonlyMap<string, IngestCounts>> {
    const sums = new Map<string, IngestCounts>();
    await Promise.all(
      this.#shards.map(async (shard) => {
        const key = redisKeys.ingestCounts(shard);
        const closed: string[] = [];
        for (const [field, intake] of parseIngestCounts(await this.#redis.hgetall(key))) {
          if (isClosed(intake.fromS, nowMs)) closed.push(field);
          else add(sums, intake);
        }
        if (closed.length > 0) await this.#redis.hdel(key, ...closed);
      }),
    );
    return sums;
  }

  async #sample(nowMs: number): Promise<void> {
    const hashes = await Promise.all(this.#shards.map((shard) => this.#redis.hgetall(redisKeys.contacts(shard))));
    const expected = await loadExpectedReportingLookup(this.#redis);
    const sampled = hashes.flatMap((hash) =>
      [...parseLastSeenByDevice(hash)].map(([device, contact]): DeviceUptimeSample => {
        return {
          device,
          isOnline: connectionStatusOf(contact, nowMs * 1000, expected(device)) !== 'silent',
          packs: contact.packs,
        };
      }),
    );
    await this.#partitions.ensureFor('device_hours', [nowMs * 1000]);
    await this.#store.storeSample(sampled, nowMs);
  }
}

const isClosed = (fromS: number, nowMs: number): boolean => fromS < nowMs / 1000 - BUCKET_CLOSED_AFTER_S;

function add(sums: Map<string, IngestCounts>, intake: IngestCounts): void {
  const field = ingestCountsField(intake.fromS, intake.zones);
  const before = sums.get(field);
  sums.set(field, {
    ...intake,
    packs: intake.packs + (before?.packs ?? 0),
    readings: intake.readings + (before?.readings ?? 0),
  });
}
