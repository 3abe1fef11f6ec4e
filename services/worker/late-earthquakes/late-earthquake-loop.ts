import type { Pool } from 'pg';
import { earthquakeQuorumsOf, selectSettledRun, SETTLE_MS } from '../../../core/detection/engine/late-minutes.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { QuorumPublisher } from '../associate/quorum-publisher.ts';
import type { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';
import { LateEarthquakeSearch } from './late-earthquake-search.ts';
import { LateMinuteQueue } from '../late-minutes/late-minute-queue.ts';

interface LateEarthquakeOptions {
  readonly redis: Redis;
  readonly database: Pool;
  readonly shards: readonly number[];
  readonly registry: DetectionRegistryCache;
  /** Only past alerts: nothing that is found here may become a warning. */
  readonly publisher: Pick<QuorumPublisher, 'publishPast'>;
}

/** Records a past alert for each earthquake whose readings arrived too late for live detection. */
export class LateEarthquakeLoop {
  readonly #options: LateEarthquakeOptions;
  readonly #queue: LateMinuteQueue;
  readonly #watermark: StorageWatermark;

  constructor(options: LateEarthquakeOptions) {
    this.#options = options;
    this.#queue = new LateMinuteQueue(options.redis);
    this.#watermark = new StorageWatermark(options.redis, options.shards);
  }

  /** Examines one run of minutes. They stay queued until that is complete, so another worker can start again. */
  async pass(stop?: AbortSignal): Promise<void> {
    const { redis, database, shards, registry, publisher } = this.#options;
    const pending = (await Promise.all(shards.map((shard) => this.#queue.read(shard)))).flat();
    if (pending.length === 0) return;
    const storedMs = await this.#watermark.readMs();
    const nowMs = Number((await redis.time())[0]) * 1000;
    // An arrival in the future was recorded before the clock was set back, and must not wait for it to catch up.
    const future = pending.filter(({ arrivedMs }) => arrivedMs > nowMs + SETTLE_MS);
    for (const each of future) await this.#queue.add(each.shard, [{ ...each, arrivedMs: nowMs }]);
    const minutes = selectSettledRun(pending, storedMs);
    if (minutes.length === 0) return;
    for (const rule of earthquakeQuorumsOf(await registry.rules())) {
      const found = await new LateEarthquakeSearch(database, registry, rule, stop).run(minutes);
      if (stop?.aborted === true) return;
      await publisher.publishPast(found);
    }
    await this.#queue.remove(minutes);
  }
}
