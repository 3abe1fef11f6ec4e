import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { formatFleetManifest } from '../../../firmware-sim/fleet/manifest.ts';
import { loadLocalRuntimeInfo, type LocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { runProcess } from '../../../runtime/process/running-process.ts';
import { AlertListener } from '../../../runtime/terminal/alert-listener.ts';
import { createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { startLocalRun } from '../../../testbed/stack/local-run.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { programSpec } from '../../../testbed/stack/program.ts';
import { waitForRegistryVersion } from '../bench-stack.ts';
import { readDatabaseBytes } from '../unit-cost/stored-bytes.ts';
import { queryNumber } from '../query-number.ts';
import { ALERT_LIMIT, ALERT_METRICS } from './messages.ts';
import type { Side, SideContext } from './side.ts';
import { overSignedHttp } from './signed-requests.ts';

export interface TelltaleOptions {
  /** A built checkout of any release. */
  readonly checkout: string;
  readonly database: 'postgres' | 'embedded';
  readonly isSmall: boolean;
  /** Earlier releases refuse to start with this setting. */
  readonly lingerMs?: number;
  readonly otherRules?: readonly Rule[];
  readonly stop: AbortSignal;
}

export interface TelltaleSide extends Side {
  readonly info: LocalRuntimeInfo;
  readonly redis: Redis;
  /** Empty with the embedded database. */
  readonly postgresPids: readonly number[];
}

/** The health probe stores readings too. */
const COUNT = `
  SELECT (SELECT count(*) FROM readings WHERE device_id LIKE 'bench-%')
       + (SELECT coalesce(sum(samples * length(metrics)), 0) FROM chunks WHERE device_id LIKE 'bench-%') 
       + (SELECT coalesce(sum(samples * length(metrics)), 0) FROM packed_readings) AS count`;

/** All of `telltale start`: the supervisor, six services, Redis, Mosquitto and the database. */
export async function startTelltale(context: SideContext, options: TelltaleOptions): Promise<TelltaleSide> {
  const { parts, devices, onAlert } = context;
  const { folder, supervision } = parts;
  const postgres =
    options.database === 'postgres' ? parts.use(await startPostgresServer({ durable: true }, supervision)) : undefined;
  const settings = {
    // A burst exceeds what one device may send.
    TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '1000',
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    ...(options.lingerMs !== undefined && { TELLTALE_INGEST_LINGER_MS: String(options.lingerMs) }),
    ...(postgres && { DATABASE_URL: await postgres.createDatabase() }),
  };
  const command = [join(options.checkout, 'scripts/telltale.mjs'), 'start'];
  const args = options.isSmall ? ['--no-sim', '--small'] : ['--no-sim'];
  const run = parts.use(await startLocalRun(folder, { ...supervision, command, args, settings }));
  const info = await loadLocalRuntimeInfo(folder);
  if (info === undefined) throw new Error('telltale start wrote no run file');
  const database = parts.use(openDatabase(info.database_url));
  const rules = [createBenchRule(ALERT_LIMIT, ALERT_METRICS), ...(options.otherRules ?? [])];
  // Only a release's own commands are sure to fit its schema.
  const load = async (words: readonly string[], content: string) => {
    const file = join(folder, 'input.json');
    await writeFile(file, content);
    const own = { tree: options.checkout, settings: { TELLTALE_DEV_DIR: folder } };
    await runProcess(programSpec('scripts/telltale.mjs', [...words, file], own), supervision.guard);
  };
  await load(['fleet', 'import'], formatFleetManifest(devices));
  await load(['rules', 'apply'], JSON.stringify(rules));
  const redis = new Redis(info.redis_url);
  parts.use({ [Symbol.asyncDispose]: () => Promise.resolve(redis.disconnect()) });
  const { rows } = await database.query<{ version: string }>('SELECT version::text FROM registry_state');
  await waitForRegistryVersion(redis, rows[0]?.version ?? '0', options.stop);
  const listener = new AlertListener(info.alerts_url, (alert) => {
    if (alert.kind === 'raised' && rules.some(({ id }) => id === alert.rule)) onAlert(alert.subject);
  });
  await parts.use(listener).open();
  const port = Number(new URL(info.ingest_url).port);
  const postgresPids = postgres ? [postgres.pid] : [];
  return {
    info,
    redis,
    postgresPids,
    pids: [run.pid, ...postgresPids],
    ...overSignedHttp(port),
    countStored: () => queryNumber(database, COUNT),
    compact: async () => {
      // The worker would run the same operation, but only minutes after its start.
      await packClosedDays({ database }, { endedByMs: Date.now() - DAY_MS, shardCount: DEFAULT_SHARD_COUNT });
      return await readDatabaseBytes(database);
    },
  };
}
