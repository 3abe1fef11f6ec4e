import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import pg from 'pg';
import type { AlertMessage } from '../../contracts/alerts/alert-stream.ts';
import type { PipelineStage } from '../../contracts/api/probe.ts';
import { AlertListener } from '../../runtime/terminal/alert-listener.ts';
import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';
import { shakenDeviceRule } from '../support/detecting.ts';
import { diagnose } from '../support/doctor.ts';
import { eventually } from '../support/eventually.ts';
import { findProgram, INSTALLATIONS } from '../support/other-programs.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import type { TestDatabase } from '../support/postgres.ts';
import { startOtherRedis } from '../support/redis.ts';
import { startFleet } from '../support/simulated-fleet.ts';
import { openExpected } from '../support/stored-as-expected.ts';
import { assertStoredOnce } from '../support/stored-once.ts';

/** The notifier gives services that start together some time before it says that one is broken. */
const PROVED_WITHIN_MS = 40_000;
const LINKS: readonly PipelineStage[] = ['broadcaster', 'ingest', 'notifier', 'worker'];

const programsIn = (folder: string, ...names: readonly string[]): readonly string[] =>
  names
    .map((name) => join(folder, 'bin', name))
    .filter((path) => existsSync(path))
    .slice(0, 1);

/** Valkey brings a `redis-server` that is itself. */
const installedRedises = INSTALLATIONS.flatMap((folder) => programsIn(folder, 'valkey-server', 'redis-server'));
const valkey = findProgram('valkey-server');
const redises = [...new Set([...installedRedises, ...(valkey === undefined ? [] : [valkey])])];
const databases = INSTALLATIONS.filter((folder) => existsSync(join(folder, 'share/extension/postgis.control'))).flatMap(
  (folder) => programsIn(folder, 'initdb', 'postgres').map(() => join(folder, 'bin')),
);

/** `Redis server v=8.8.0 …`, `postgres (PostgreSQL) 18.6` */
function versionOf(program: string | undefined): string | undefined {
  if (program === undefined) return undefined;
  const [version = ''] = /\d+(\.\d+)+/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' })) ?? [];
  return `${basename(program)} ${version}`;
}

/** Starts another version of PostgreSQL for this test alone. */
async function startDatabase(bin: string): Promise<TestDatabase> {
  const server = await startPostgresServer({ installation: { major: 0, bin } });
  return {
    url: await server.createDatabase(),
    wipe: () => Promise.reject(new Error('this database cannot be wiped')),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

async function findProvedLinks({ stores }: TestPlatform): Promise<readonly string[]> {
  const client = new pg.Client({ connectionString: stores.databaseUrl });
  await client.connect();
  try {
    const { rows } = await client.query<{ link: string }>(
      'SELECT link FROM proofs WHERE failure IS NULL AND proved_at IS NOT NULL ORDER BY link',
    );
    return rows.map(({ link }) => link);
  } finally {
    await client.end();
  }
}

const turns = Math.max(redises.length, databases.length);
if (turns === 0) {
  test('other versions of the servers are tried', { skip: 'TELLTALE_TEST_INSTALLATIONS names none' });
}

for (let turn = 0; turn < turns; turn += 1) {
  const [redis, bin] = [redises[turn], databases[turn]];
  const servers = [versionOf(redis), versionOf(bin && join(bin, 'postgres'))].filter((each) => each !== undefined);
  test(`${servers.join(' and ')}: what a fleet measures is stored once, is told as alerts, and every part proves itself`, async () => {
    const own = {
      database: bin === undefined ? undefined : await startDatabase(bin),
      redis: redis === undefined ? undefined : await startOtherRedis(redis),
    };
    await using platform = await startPlatform({}, own);
    await using expected = await openExpected(platform.stores.databaseUrl);
    await platform.register((registry) => registry.applyRules([shakenDeviceRule()]));

    const alerts: AlertMessage[] = [];
    await using client = new AlertListener(platform.alertsUrl, (alert) => alerts.push(alert));
    await client.open(platform.createAlertToken);
    const args = ['--devices', '10', '--rate', '2', '--duration', '6', '--scenario', 'quake', '--quake-after', '1'];
    await using fleet = await startFleet(platform, args);
    await assertStoredOnce(expected, fleet, await fleet.outcome());
    assert.ok(alerts.some(({ kind }) => kind === 'raised'));

    // Their queues are scripts of others.
    await Promise.all([platform.start('notifier'), platform.start('jobs')]);
    await eventually(async () => assert.deepEqual(await findProvedLinks(platform), LINKS), PROVED_WITHIN_MS);
    const { databaseUrl: DATABASE_URL, redisUrl: REDIS_URL } = platform.stores;
    const { checks } = await diagnose({ DATABASE_URL, REDIS_URL, TELLTALE_BROADCASTER_PUBLIC: 'true' });
    assert.deepEqual(
      // The fleet has stopped, and there is no channel.
      checks.filter(
        ({ level, found }) =>
          level === 'problem' && !/^(no notification channel|rule "[^"]+" \(\S+\) cannot fire: all its)/.test(found),
      ),
      [],
    );
  });
}
