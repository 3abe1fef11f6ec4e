import { join } from 'node:path';
import type { Pool } from 'pg';
import { readRules } from '../../../cli/rules-file.ts';
import type { BenchContext } from '../bench.ts';
import { findPostmasterPid } from '../load/find-postgres-server.ts';
import { startBenchIngest } from '../load/bench-ingest-process.ts';
import { registerFleet } from '../load/register-fleet.ts';
import { untilProjected } from '../load/until-projected.ts';
import { createBenchDatabase, openBenchCluster, connectBenchDatabase } from '../private-database.ts';
import { openPrivateRedis, type PrivateRedis } from '../private-redis.ts';
import { startBenchService } from '../bench-service-process.ts';
import { readRedisInfo } from '../unit-cost/stored-bytes.ts';
import { readCpuTimeByProcess, type MachineTimes, type ProcessName } from './cpu-time-by-process.ts';
import type { PlacedSensor } from './sensor-networks.ts';

const RULES = 'deploy/rules/earthquake-dense.json';

/** The full pipeline, from ingest to the database. */
export interface EndToEndStack {
  readonly redis: PrivateRedis;
  readonly database: Pool;
  readonly ingestPort: number;
  readonly pids: Readonly<Record<Exclude<ProcessName, 'load'>, number>>;
  /** Cumulative CPU times, in milliseconds. */
  readonly times: () => MachineTimes;
  readonly countStored: () => Promise<number>;
}

/** Starts the pipeline, runs `use`, then stops everything. */
export async function withEndToEndStack<T>(
  sensors: readonly PlacedSensor[],
  { folder, guard, stop, durable, rules = RULES, tree }: BenchContext & { readonly tree?: string | undefined },
  use: (platform: EndToEndStack) => Promise<T>,
): Promise<T> {
  await using redis = await openPrivateRedis(join(folder, 'redis'), 'always', guard);
  await using cluster = await openBenchCluster({ guard, durable });
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'path') };
  const database = connectBenchDatabase(stores.databaseUrl);
  try {
    const devices = sensors.map(({ device }) => device);
    const version = await registerFleet(database, devices, readRules(rules), stop);
    await using worker = await startBenchService({ name: 'worker', stores, folder, guard, tree });
    await worker.untilReady();
    await untilProjected(redis.client, version, stop);
    await using ingest = await startBenchIngest(redis.url, folder, guard, { tree });
    const pids = {
      ingest: ingest.pid,
      worker: worker.pid,
      redis: await readRedisInfo(redis.client, 'process_id'),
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
