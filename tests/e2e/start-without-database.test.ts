import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeBrokerLoginFiles } from '../../services/broker-logins/write-logins.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { hashForMosquitto } from '../../platform/crypto/mosquitto-password.ts';
import { loadOrCreateSecret } from '../../runtime/settings/secrets.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver, jsonOf } from '../support/hook-receiver.ts';
import { Notifying } from '../support/notifying.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram, type TestProcess } from '../support/process.ts';
import { startPostgres } from '../support/restartable-postgres.ts';
import { openWorkerStores } from '../support/worker-stores.ts';

const START_DEADLINE_MS = 60_000;
const STOP_DEADLINE_MS = 20_000;

const outputOf = (start: TestProcess): string => start.running.lastLines(Infinity).join('\n');
const untilOutput = (start: TestProcess, expected: RegExp) =>
  eventually(() => assert.match(outputOf(start), expected), START_DEADLINE_MS);

test('npm start sends a pending all-clear while PostgreSQL is down, and becomes ready when it is back', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-no-database-'));
  t.after(() => rm(folder, { recursive: true }));
  await using postgres = await startPostgres();
  await using siren = await new HookReceiver().start();
  const stores = await openWorkerStores(postgres.url);
  await using platform = new Notifying(stores, KeyRing.createKey('test'), { [Symbol.asyncDispose]: async () => {} });
  const events = () => siren.posts.map((post) => jsonOf(post)['type']);

  // The state that a previous run leaves: broker logins, and a siren that is on.
  await mkdir(join(folder, 'mosquitto'));
  const ingestHash = hashForMosquitto(await loadOrCreateSecret(folder, 'mqtt-ingest-password'));
  await writeBrokerLoginFiles(join(folder, 'mosquitto'), { ingestHash, devices: [] });
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: siren.url });
  await platform.addRoute({ channels: ['siren'] });
  const notifier = await platform.startNotifier();
  await platform.tell('raised');
  await eventually(() => assert.deepEqual(events(), ['alert.raised']));
  await notifier.close();
  await platform.append('cleared');
  await postgres.stop();

  const settings = { ...(await findPlatformPorts()), ...platform.settings, TELLTALE_DEV_DIR: folder };
  await using start = await startProgram('scripts/start.js', ['--no-sim', '--exit-after', '1'], settings);
  await untilOutput(start, /database at DATABASE_URL is unreachable \(.+\)\. Starting without it[^]*POST http/);
  await eventually(() => assert.equal(events().at(-1), 'alert.cleared', outputOf(start)), START_DEADLINE_MS);
  assert.doesNotMatch(outputOf(start), /Telltale is ready|trying again/);

  await postgres.restart();
  await untilOutput(start, /The database is available and migrated[^]*Telltale is ready/);
  assert.equal((await start.running.exited).code, 0, outputOf(start));
  assertNoStack('start', start.running.lastLines(Infinity));
});

test('Ctrl-C ends the wait for the database', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-no-database-'));
  t.after(() => rm(folder, { recursive: true }));
  await using start = await startProgram('scripts/start.js', ['--no-sim'], {
    ...(await findPlatformPorts()),
    TELLTALE_DEV_DIR: folder,
    DATABASE_URL: `postgres://postgres@127.0.0.1:${await findFreePort()}/telltale`,
  });
  await untilOutput(start, /database at DATABASE_URL is unreachable/);
  await start.running.stop(STOP_DEADLINE_MS, 'SIGINT');
  assert.equal((await start.running.exited).signal, null, outputOf(start));
  assertNoStack('start', start.running.lastLines(Infinity));
});
