import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import { initOrVerifyShardCount } from '../../platform/redis/check-redis.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { openSourceRedis } from '../../runtime/move/embedded-source.ts';
import { moveInstallation } from '../../runtime/move/move-installation.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runTelltale } from '../support/command-line.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { Town } from '../support/compat/town.ts';
import { eventually } from '../support/eventually.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { createEmptyDatabase } from '../support/postgres.ts';
import { startProgram, startService, type ServiceSettings } from '../support/process.ts';
import { openExpected } from '../support/stored-as-expected.ts';
import { openWorkerStores } from '../support/worker-stores.ts';

const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 60_000;

/** The settings that the command printed for a service, as a shell reads them. */
function printedSettings(output: string, service: ServiceName): ServiceSettings {
  const lines = [...output.matchAll(new RegExp(`^ +[a-z, ]*${service}[a-z, ]* (\\w+)=(.*)$`, 'gm'))];
  const unquote = (word: string): string => execFileSync('sh', ['-c', `printf %s ${word}`], { encoding: 'utf8' });
  return Object.fromEntries(lines.map(([, name = '', value = '']) => [name, unquote(value)]));
}

function pickSettings(settings: ServiceSettings, service: ServiceName): ServiceSettings {
  return Object.fromEntries(
    Object.entries(settings).filter(([name]) => name.startsWith(SERVICES[service].settingsPrefix)),
  );
}

/** Runs ingest without a worker, so that acknowledged readings are in the Redis log only. */
async function leaveReadingsInLog(settings: ServiceSettings, town: Town): Promise<void> {
  await using guard = startOrphanProcessGuard();
  await using redis = await openSourceRedis(parseStackSettings(settings), guard);
  const url = `redis://:${redis.options.password}@127.0.0.1:${redis.options.port}`;
  await using _ingest = await startService('ingest', { ...pickSettings(settings, 'ingest'), REDIS_URL: url });
  await town.network.send('in-log', [1, 2, 3]);
}

test('an embedded installation moves to PostgreSQL and Redis, also after an interrupted attempt', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), "telltale-ana's data-"));
  context.after(() => rm(folder, { recursive: true }));
  const ports = await findPlatformPorts();
  const settings = { ...ports, TELLTALE_DEV_DIR: folder, TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
  await using database = await createEmptyDatabase();
  await using stores = await openWorkerStores(database.url);
  const target = { DATABASE_URL: database.url, REDIS_URL: stores.server.url };
  const move = (databaseUrl = database.url) =>
    moveInstallation(parseStackSettings(settings), { databaseUrl, redisUrl: stores.server.url });
  const runMove = () =>
    runTelltale(['move'], { ...settings, ...target }, { program: compiledProgramPath('scripts/move.js') });
  await assert.rejects(move(), /has no embedded database/);

  await using embedded = await startProgram('scripts/start.js', ['--no-sim'], settings);
  const output = (): string => embedded.running.lastLines(Infinity).join('\n');
  await eventually(() => assert.match(output(), /#welcome=/), READY_DEADLINE_MS);
  const admin = await new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`).signInByLink(output());
  await using town = new Town('town', admin, Number(ports['TELLTALE_INGEST_PORT']));
  await town.create(10);
  await town.raiseEarthquake();
  const alert = await town.findEarthquake();
  await assert.rejects(move(), /is running: stop it first/);
  assert.equal((await embedded.running.stop(STOP_DEADLINE_MS, 'SIGINT')).code, 0, output());
  await leaveReadingsInLog(settings, town);

  // Fails with all tables and some keys copied. Nothing is cleaned up, as after kill -9.
  await stores.redis.acl('SETUSER', 'default', '-xsetid');
  const interrupted = await runMove().finally(() => stores.redis.acl('SETUSER', 'default', '+@all'));
  assert.equal(interrupted.code, 1);
  assert.match(interrupted.stderr, /xsetid[^]*run the same command again/);
  await assert.rejects(initOrVerifyShardCount(stores.redis, 16), /"telltale move" has not finished/);

  const moved = await runMove();
  assert.equal(moved.code, 0, moved.stderr);
  assert.match(moved.stdout, /devices: 8, alerts: 1, accounts: 2/);
  assert.ok(!moved.stdout.includes(new URL(stores.server.url).password));
  const stale = await runTelltale(['--no-sim', '--exit-after', '1'], settings, {
    program: compiledProgramPath('scripts/start.js'),
  });
  assert.equal(stale.code, 1);
  assert.match(stale.stderr, /was moved to PostgreSQL and Redis, but DATABASE_URL and REDIS_URL are not set/);
  await assert.rejects(move(), /target database is not empty/);
  await using otherDatabase = await createEmptyDatabase();
  await assert.rejects(move(otherDatabase.url), /target Redis already contains Telltale data/);

  const start = (service: ServiceName) =>
    startService(service, { ...pickSettings(settings, service), ...target, ...printedSettings(moved.stdout, service) });
  await using _worker = await start('worker');
  await using _ingest = await start('ingest');
  await using _broadcaster = await start('broadcaster');
  await using _api = await start('api');
  await using _notifier = await start('notifier');
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await town.network.send('after-move', [4]);
  await using expected = await openExpected(database.url);
  await expected.add(town.network.acknowledged);
  await expected.assertStored(town.network.acknowledged.length);

  const { token } = await admin.call<{ token: string }>('POST', '/sessions/alerts-token');
  const broadcaster = new ApiClient(`http://127.0.0.1:${ports['TELLTALE_BROADCASTER_PORT']}`, token);
  const { alerts } = await broadcaster.call<{ alerts: { alert_id: string }[] }>('GET', '/alerts/active');
  assert.deepEqual(
    alerts.map(({ alert_id: id }) => id),
    [alert.id],
  );
  for (const args of [
    ['alerts', 'ack', alert.id, '--by', 'town'],
    ['audit', 'verify'],
  ]) {
    const { code, stderr } = await runTelltale(args, target);
    assert.equal(code, 0, stderr);
  }
});
