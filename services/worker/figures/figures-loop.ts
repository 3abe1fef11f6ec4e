import {
  ingestCountsField,
  parseContacts,
  parseIngestCounts,
  parseRejectionCounts,
  type IngestCounts,
} from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { connectionStatusOf } from '../../../core/telemetry/last-seen.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readExpectations } from '../../../platform/redis/read-expectations.ts';
import type { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import type { FiguresStore, SampledDevice } from './figures-store.ts';

const SAMPLE_EVERY_MS = 60_000;
/** Nothing is counted for a quarter that is older: see detect/shard-intake.ts. */
const FORGET_AFTER_S = 8 * 3600;

/** Brings what was counted in Redis to the database, and looks each minute how many devices are heard. */
export class FiguresLoop {
  readonly #redis: Redis;
  readonly #shards: readonly number[];
  readonly #store: FiguresStore;
  readonly #partitions: PartitionCreator;
  /** What this worker has brought there, by field. */
  #stored: ReadonlyMap<string, string> = new Map();
  #sampleDueMs = 0;

  constructor(redis: Redis, shards: readonly number[], store: FiguresStore, partitions: PartitionCreator) {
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
    await this.#store.storeRefusals([...counts].filter(isNew).map(([, each]) => each));
    this.#stored = new Map([...intake, ...counts].map(([field, each]) => [field, JSON.stringify(each)]));
    const closed = [...counts].flatMap(([field, { fromS }]) => (isClosed(fromS, nowMs) ? [field] : []));
    if (closed.length > 0) await this.#redis.hdel(redisKeys.rejectionCounts, ...closed);
    if (nowMs < this.#sampleDueMs) return;
    await this.#sample(nowMs);
    this.#sampleDueMs = nowMs + SAMPLE_EVERY_MS;
  }

  /** The sums over all shards: a shard that cannot be read leaves all as it is. */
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
    const expected = await readExpectations(this.#redis);
    const sampled = hashes.flatMap((hash) =>
      [...parseContacts(hash)].map(([device, contact]): SampledDevice => {
        return {
          device,
          isHeard: connectionStatusOf(contact, nowMs * 1000, expected(device)) !== 'silent',
          packs: contact.packs,
        };
      }),
    );
    await this.#partitions.ensureFor('device_hours', [nowMs * 1000]);
    await this.#store.storeSample(sampled, nowMs);
  }
}

const isClosed = (fromS: number, nowMs: number): boolean => fromS < nowMs / 1000 - FORGET_AFTER_S;

function add(sums: Map<string, IngestCounts>, intake: IngestCounts): void {
  const field = ingestCountsField(intake.fromS, intake.zones);
  const before = sums.get(field);
  sums.set(field, {
    ...intake,
    packs: intake.packs + (before?.packs ?? 0),
    readings: intake.readings + (before?.readings ?? 0),
  });
}
