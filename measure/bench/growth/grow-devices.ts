import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { BenchContext } from '../bench.ts';
import { BENCH_METRIC, BENCH_UNIT, createBenchFleet } from '../load/bench-fleet.ts';
import { findPostmasterPid } from '../load/find-postgres-server.ts';
import { loadBenchIngestConfig, startPrivateIngest } from '../load/private-ingest.ts';
import { registerFleet } from '../load/register-fleet.ts';
import { untilProjected } from '../load/until-projected.ts';
import { createBenchDatabase, openBenchCluster, connectBenchDatabase } from '../private-database.ts';
import { openPrivateRedis } from '../private-redis.ts';
import { startPrivateService } from '../private-service.ts';
import { FleetRounds } from '../unit-cost/fleet-rounds.ts';
import { COMPONENTS } from '../unit-cost/part-times.ts';
import { readRedisInfo } from '../unit-cost/stored-bytes.ts';
import type { ScalingCurve, CurvePoint } from './curve.ts';

/**
 * At most one message per second per device. The total rate is capped, because batching makes higher rates cheaper per
 * message.
 */
const FLEETS = [
  { count: 100, perS: 100, messages: 2000 },
  { count: 1000, perS: 1000, messages: 10_000 },
  { count: 10_000, perS: 1000, messages: 10_000 },
  { count: 100_000, perS: 1000, messages: 10_000 },
] as const;
const MAX_DEVICES = Math.max(...FLEETS.map(({ count }) => count));
/** Each message covers a different minute of readings. */
const MINUTE = { readings: 10, spacingMs: 6000 } as const;
/** A device's first message costs more, so it is sent unmeasured, with timestamps older than all measured ones. */
const FIRST = { readings: 1, spacingMs: 60_000, perS: 3000, ageS: 3 * 3600 } as const;
const WARM_UP_MESSAGES = 10_000;

const RULE = ruleSchema.parse({
  ...{ kind: 'threshold', id: 'loud', version: 1, scope: { metrics: [BENCH_METRIC] } },
  ...{ severity: 'Severe', headline: 'Loud', when: 'above', limit: 1000, clear_limit: 1000 },
});

/** Measures CPU time per message, from ingest to storage and rule evaluation, for growing fleet sizes. */
export async function measureDeviceScaling({
  folder,
  guard,
  stop,
  progress,
  durable,
}: BenchContext): Promise<ScalingCurve> {
  const own = join(folder, 'devices');
  await mkdir(own);
  await using redis = await openPrivateRedis(join(own, 'redis'), 'always', guard);
  await using cluster = await openBenchCluster({ guard, durable });
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'devices') };
  const database = connectBenchDatabase(stores.databaseUrl);
  try {
    const all = createBenchFleet(MAX_DEVICES);
    await using worker = await startPrivateService({ name: 'worker', stores, folder: own, guard });
    await worker.untilReady();
    await using ingest = await startPrivateIngest(redis.url, own, guard);
    const pids = {
      ingest: ingest.pid,
      redis: await readRedisInfo(redis.client, 'process_id'),
      worker: worker.pid,
      postgres: await findPostmasterPid(database),
    };
    const { shardCount: shards } = loadBenchIngestConfig();
    const rounds = new FleetRounds({ ingest, worker, pids, shards, stop });
    const points: CurvePoint[] = [];
    let known = 0;
    for (const { count, perS, messages } of FLEETS) {
      progress(`${count} devices`);
      const added = all.slice(known, count);
      await untilProjected(redis.client, await register(database, added, stop), stop);
      await rounds.measureEndToEnd({
        ...FIRST,
        devices: added,
        packs: known === 0 ? WARM_UP_MESSAGES / added.length : 1,
      });
      known = count;
      await rounds.measureIdle();
      const every = Math.ceil(added.length / messages);
      const devices = added.filter((_, index) => index % every === 0);
      const packs = Math.floor(messages / devices.length);
      const { usPerPack } = await rounds.measureEndToEnd({ ...MINUTE, devices, packs, perS });
      progress(COMPONENTS.map((part) => `${part} ${usPerPack[part].toFixed(0)}`).join(', '));
      points.push({ count, cost: COMPONENTS.reduce((sum, part) => sum + usPerPack[part], 0) });
    }
    const common = { name: 'devices', costOf: 'a message of ten readings', by: 'devices', unit: 'µs' } as const;
    return { ...common, points, problems: rounds.problems };
  } finally {
    await database.end();
  }
}

async function register(database: Pool, devices: readonly FleetDevice[], stop: AbortSignal): Promise<string> {
  // Insert metrics first, so that they are projected with the devices; a metric discovered later would change the
  // registry.
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number) SELECT id, 1, $2, $3, true FROM unnest($1::text[]) id`,
    [devices.map(({ id }) => id), BENCH_METRIC, BENCH_UNIT],
  );
  return await registerFleet(database, devices, [RULE], stop);
}
