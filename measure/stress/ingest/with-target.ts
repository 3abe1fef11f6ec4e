import { join } from 'node:path';
import { z } from 'zod';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { endPostgres, openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { choosePostgres } from '../../../scripts/postgres/find-postgres.ts';
import { openTemporaryPostgres } from '../../../scripts/postgres/private-cluster.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { startPrivateIngest } from '../../bench/load/private-ingest.ts';
import { registerFleet } from '../../bench/load/register-fleet.ts';
import { untilProjected } from '../../bench/load/until-projected.ts';
import { startPrivateApi } from '../../bench/private-api.ts';
import { createBenchDatabase } from '../../bench/private-database.ts';
import { openPrivateRedis } from '../../bench/private-redis.ts';
import { startPrivateService } from '../../bench/private-service.ts';

export interface IngestTarget {
  readonly url: URL;
  /** Reads the pack count from the platform's statistics; undefined for an external platform. */
  readonly countPacks: (() => Promise<number>) | undefined;
}

const statisticsSchema = z.object({ totals: z.object({ packs: z.number() }) });

/** Runs `use` against the given ingest URL, or against a private platform with these devices and a durable Redis. */
export async function withIngestTarget<T>(
  url: URL | undefined,
  devices: readonly FleetDevice[],
  { guard, folder, stop }: BenchContext,
  use: (target: IngestTarget) => Promise<T>,
): Promise<T> {
  if (url !== undefined) return await use({ url, countPacks: undefined });
  await using redis = await openPrivateRedis(join(folder, 'redis'), 'always', guard);
  await using cluster = await openTemporaryPostgres(choosePostgres(), guard);
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'stress') };
  const log = createLogger('stress', 'silent');
  const database = openPostgres({ url: stores.databaseUrl, name: 'stress', maxConnections: 1 }, log);
  try {
    const version = await registerFleet(database, devices, [], stop);
    await using worker = await startPrivateService({ name: 'worker', stores, folder, guard });
    await worker.untilReady();
    await untilProjected(redis.client, version, stop);
    await using ingest = await startPrivateIngest(redis.url, folder, guard);
    await using api = await startPrivateApi(stores, database, folder, guard);
    const from = new Date().toISOString();
    const countPacks = async (): Promise<number> => {
      const to = new Date(Date.now() + 1000).toISOString();
      return statisticsSchema.parse(await api.get(`/v1/statistics?from=${from}&to=${to}`)).totals.packs;
    };
    return await use({ url: new URL(`http://127.0.0.1:${ingest.port}`), countPacks });
  } finally {
    await endPostgres(database);
  }
}
