import { join } from 'node:path';
import type { Pool } from 'pg';
import { readRules } from '../../../cli/rules-file.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import type { BenchContext } from '../bench.ts';
import { findPostmasterPid } from '../load/find-postgres-server.ts';
import { startBenchIngest } from '../load/bench-ingest-process.ts';
import { waitForRegistryVersion } from '../load/until-projected.ts';
import { createBenchDatabase, openBenchPostgres, connectBenchDatabase } from '../private-database.ts';
import { openTemporaryRedis, type TemporaryRedis } from '../private-redis.ts';
import { startBenchService } from '../bench-service-process.ts';
import { readRedisInfoField } from '../unit-cost/stored-bytes.ts';
import { readCpuTimeByProcess, type CpuTimeSnapshot, type ProcessName } from './cpu-time-by-process.ts';
import type { PlacedSensor } from './sensor-networks.ts';

const RULES = 'deploy/rules/earthquake-dense.json';

/** The full pipeline, from ingest to the database. */
export interface EndToEndStack {
  readonly redis: TemporaryRedis;
  readonly database: Pool;
  readonly ingestPort: number;
  readonly pids: Readonly<Record<Exclude<ProcessName, 'load'>, number>>;
  /** Cumulative CPU times, in milliseconds. */
  readonly times: () => CpuTimeSnapshot;
  readonly countStored: () => Promise<number>;
}

/** Starts the pipeline, runs `use`, then stops everything. */
export async function withEndToEndStack<T>(
  sensors: readonly PlacedSensor[],
  { folder, guard, stop, durable, rules = RULES, tree }: BenchContext & { readonly tree?: string | undefined },
  use: (platform: EndToEndStack) => Promise<T>,
): Promise<T> {
  await using redis = await openTemporaryRedis(join(folder, 'redis'), 'always', guard);
  await using cluster = await openBenchPostgres({ guard, durable });
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'path') };
  const database = connectBenchDatabase(stores.databaseUrl);
  try {
    const devices = sensors.map(({ device }) => device);
    const version = await registerFleet(database, devices, readRules(rules), stop);
    await using worker = await startBenchService({ name: 'worker', stores, folder, guard, tree });
    await worker.untilReady();
    await waitForRegistryVersion(redis.client, version, stop);
    await using ingest = await startBenchIngest(redis.url, folder, guard, { tree });
    const pids = {
      ingest: ingest.pid,
      worker: worker.pid,
      redis: await readRedisInfoField(redis.client, 'process_id'),
      postgres: await findPostmasterPid(database),
    };
    return await use({
      redis,
      database,
      pids,
      ingestPort: ingest.port,
      times: () => readCpuTimeByProcess(pids),
      countStored: async () => {
        const stored = await database.query<{ readings: string }>(
          `SELECT (SELECT count(*) FROM readings)
             + (SELECT coalesce(sum(samples * length(metrics)), 0) FROM chunks) AS readings`,
        );
        return Number(stored.rows[0]?.readings);
      },
    });
  } finally {
    await database.end();
  }
}
