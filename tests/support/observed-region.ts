import { shardOf } from '../../contracts/redis/shard.ts';
import { compareCursors, parseCursor } from '../../contracts/alerts/cursor.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import type { DevicePack } from '../../testbed/readings/packs.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { RhythmLoop } from '../../services/worker/statistics/rhythm-loop.ts';
import { StatisticsLoop } from '../../services/worker/statistics/statistics-loop.ts';
import { StatisticsStore } from '../../services/worker/statistics/statistics-store.ts';
import { PartitionCreator } from '../../platform/postgres/partitions.ts';
import { appendPack } from './admitted-packs.ts';
import { createDetecting, type Detecting } from './detecting.ts';
import { EVERY_SHARD } from './held.ts';
import { createPersistGroups, createPersisting, persistAll, type Persisting } from './persisting.ts';
import { createProjector, projectNow } from './projecting.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { SHARD_COUNT, type WorkerStores } from './worker-stores.ts';

/** Two zones beside each other, and where a device in each stands. */
export const PLACES = {
  north: { lat: 19.4, lon: -99.1 },
  south: { lat: 16.8, lon: -99.9 },
  nowhere: { lat: 47.5, lon: 19.04 },
} as const;

const square = (lat: number, lon: number): string =>
  `MULTIPOLYGON(((${lon - 1} ${lat - 1},${lon + 1} ${lat - 1},${lon + 1} ${lat + 1},${lon - 1} ${lat + 1},${lon - 1} ${lat - 1})))`;

const toCursor = (id = '') => parseCursor(id) ?? { ms: 0, seq: 0 };

/** Devices in two zones and one in none, and a worker that passes when the test says so. */
export class ObservedRegion {
  readonly #stores: WorkerStores;
  readonly #detecting: Detecting;
  readonly #persisting: Persisting;
  readonly #figures: StatisticsLoop;
  readonly #rhythms: RhythmLoop;

  private constructor(stores: WorkerStores) {
    this.#stores = stores;
    this.#detecting = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
    this.#persisting = createPersisting(stores);
    const shards = Array.from({ length: SHARD_COUNT }, (_, shard) => shard);
    const { database, redis } = stores;
    this.#rhythms = new RhythmLoop(database);
    this.#figures = new StatisticsLoop(redis, shards, new StatisticsStore(database), new PartitionCreator(database));
  }

  static async open(stores: WorkerStores, rules: readonly Rule[] = []): Promise<ObservedRegion> {
    const { database } = stores;
    for (const [id, name] of [
      ['north', 'The north'],
      ['south', 'The south'],
    ] as const) {
      const { lat, lon } = PLACES[id];
      await database.query(
        'INSERT INTO zones (id, name, area, registry_version) VALUES ($1, $2, ST_GeomFromText($3, 4326), 1)',
        [id, name, square(lat, lon)],
      );
    }
    const registry = new Registry(database);
    await registry.registerDevices([
      deviceRegistration('north-1', { position: PLACES.north }),
      deviceRegistration('south-1', { position: PLACES.south }),
      deviceRegistration('nowhere-1', { position: PLACES.nowhere }),
    ]);
    if (rules.length > 0) await registry.applyRules(rules);
    await createPersistGroups(stores.redis);
    const region = new ObservedRegion(stores);
    await region.project();
    return region;
  }

  /** Another worker for the same region. */
  static reopen(stores: WorkerStores): ObservedRegion {
    return new ObservedRegion(stores);
  }

  /** What ingest would admit, stored and evaluated. */
  async send(...packs: readonly DevicePack[]): Promise<void> {
    const lastIds = new Map<number, string>();
    for (const pack of packs)
      lastIds.set(shardOf(pack.device, SHARD_COUNT), await appendPack(this.#stores.redis, pack));
    const { loop } = this.#detecting;
    // One pass reads at most one batch from each shard, so repeat until every pack has been evaluated.
    do await loop.pass(EVERY_SHARD);
    while (
      loop.positions.some(({ shard, position }) => compareCursors(toCursor(position), toCursor(lastIds.get(shard))) < 0)
    );
    await this.#detecting.loop.checkpoint();
    await persistAll(this.#persisting.loop, this.#stores.redis);
    await this.#persisting.clocks.flush();
    await this.#rhythms.pass(loop.owned);
  }

  async project(): Promise<void> {
    await projectNow(this.#stores, createProjector(this.#stores));
    this.#detecting.view.clear();
  }

  /** What one worker brings to the database every few seconds. */
  async sumUp(): Promise<void> {
    await this.#figures.pass();
  }
}
