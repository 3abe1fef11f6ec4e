import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { createProgram } from '../../cli/program.ts';
import { runCommandLine } from '../../cli/run-command-line.ts';
import { dumpDatabase } from '../../cli/system/backup/database.ts';
import { openBackupStores } from '../../runtime/backup-stores.ts';
import { ReadingAudit } from '../../testbed/load/audit-readings.ts';
import { PushKeys } from '../../testbed/load/push-keys.ts';
import { archiveOf, createScratchFolder, fails, succeeds } from '../support/backups.ts';
import { runHere } from '../support/command-line.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { Town } from '../support/compat/town.ts';
import { eventually } from '../support/eventually.ts';
import { headersOf, HookReceiver } from '../support/hook-receiver.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram } from '../support/process.ts';
import { assertRollupsAgree } from '../support/rollups.ts';

const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 60_000;
const STATIONS = 8;
const HEAT_RULE = {
  kind: 'threshold',
  id: 'heat',
  severity: 'Severe',
  headline: 'Too hot',
  scope: { metrics: ['heat'] },
  when: 'above',
  limit: 8,
  clear_limit: 7,
};

test('an installation is backed up under load, destroyed and restored, and announces no old alert', async () => {
  await using scratch = await createScratchFolder();
  const [data, backups] = [join(scratch.path, 'data'), join(scratch.path, 'backups')];
  const ports = await findPlatformPorts();
  await using machine = await new HookReceiver().start();
  await using pushService = await new HookReceiver().start();
  const settings = {
    TELLTALE_API_PUSH_SERVICES: pushService.url,
    ...ports,
    TELLTALE_DEV_DIR: data,
    TELLTALE_BACKUP_PASSPHRASE: 'correct horse battery staple',
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
    TELLTALE_API_PUBLIC_PAGE: 'true',
  };
  const telltale = (...args: string[]) =>
    runHere((io) => runCommandLine(args, io, createProgram(openBackupStores)), settings);

  await using first = await startProgram('scripts/start.js', ['--no-sim'], settings);
  const output = (): string => first.running.lastLines(Infinity).join('\n');
  await eventually(() => assert.match(output(), /#welcome=/), READY_DEADLINE_MS);
  const anyone = new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`);
  const admin = await anyone.signInByLink(output());
  await using town = new Town('town', admin, Number(ports['TELLTALE_INGEST_PORT']));
  await admin.call('POST', '/rules', HEAT_RULE);
  const channel = { id: 'machine', kind: 'webhook', name: 'Machine', url: machine.url };
  const { secret } = await admin.call<{ secret: string }>('POST', '/channels', channel);
  await admin.call('POST', '/routes', { id: 'machine', channels: ['machine'] });
  await town.create(10);
  const pushKey = await eventually(() => anyone.call('GET', '/public/push/key'));
  const browser = new PushKeys();
  const subscription = { endpoint: `${pushService.url}/resident`, keys: browser.keys };
  await anyone.call('PUT', '/public/push/subscription', {
    subscription,
    position: { type: 'Point', coordinates: [-99, 19] },
  });
  // A session's token for alerts lasts a minute, which is less than a backup and a restore take on a busy machine.
  const token = (await telltale('token', '--ttl', '1h')).stdout.trim();
  await town.network.send('heat', [9]);
  await eventually(() => assert.equal(machine.posts.length, STATIONS));
  // A backup holds the embedded database's only session, and the earthquake is announced meanwhile.
  const databaseUrl = `postgres://postgres@127.0.0.1:${ports['TELLTALE_DEV_POSTGRES_PORT']}/postgres`;
  for await (const _ of dumpDatabase(databaseUrl)) {
    await town.network.shake();
    await eventually(() => assert.ok(machine.posts.length > STATIONS, 'the earthquake is not announced'));
    break;
  }
  await eventually(() => town.findEarthquake());
  await eventually(async () => {
    const { items } = await admin.call<{ items: { state: string }[] }>('GET', '/deliveries?route=machine');
    assert.ok(
      items.length > STATIONS && items.every(({ state }) => state !== 'waiting'),
      'the machine is not notified yet',
    );
  });

  const load = { round: 0, isOver: false };
  const sendRound = () => town.network.send(`load-${load.round++ % 20}`, Array<number>(40).fill(1));
  await sendRound();
  const acknowledged = [...town.network.acknowledged];
  const loading = (async () => {
    while (!load.isOver) await sendRound();
  })();
  const archive = await archiveOf(telltale('backup', backups, '--json')).finally(() => (load.isOver = true));
  await loading;
  // The machine gets a version that the backup lacks.
  const { items: hot } = await admin.call<{ items: { id: string }[] }>('GET', `/alerts?rule=${HEAT_RULE.id}`);
  await admin.call('PUT', `/alerts/${hot[0]?.id}/acknowledgement`, {});
  await eventually(() =>
    assert.ok(
      machine.posts.some(({ body }) => body.includes('"alert.updated"') && body.includes(hot[0]?.id ?? '')),
      'the acknowledgement is not announced',
    ),
  );
  await fails(telltale('restore', archive, '--yes'), /is running: stop it first/);
  assert.equal((await first.running.stop(STOP_DEADLINE_MS, 'SIGINT')).code, 0, output());
  const truncated = `${archive}.cut`;
  await writeFile(truncated, (await readFile(archive)).subarray(0, -1));

  await rm(data, { recursive: true });
  await fails(telltale('restore', truncated), /is truncated/);
  assert.ok(!existsSync(data));
  await succeeds(telltale('restore', archive));
  const idsBefore = machine.posts.splice(0).map((post) => headersOf(post)['webhook-id']);
  await using _second = await startProgram('scripts/start.js', ['--no-sim'], settings);
  await eventually(() => town.assertIntact(), READY_DEADLINE_MS);

  const broadcaster = new ApiClient(`http://127.0.0.1:${ports['TELLTALE_BROADCASTER_PORT']}`, token);
  assert.deepEqual((await eventually(() => broadcaster.call('GET', '/alerts/active')))['alerts'], []);
  assert.equal((await town.findEarthquake()).state, 'cleared');
  const readTypes = () =>
    machine.posts.map((post) => (new Webhook(secret).verify(post.body, headersOf(post)) as { type: string }).type);
  await eventually(() => assert.equal(readTypes().filter((type) => type === 'alert.cancelled').length, STATIONS));
  assert.ok(!machine.posts.some((post) => idsBefore.includes(headersOf(post)['webhook-id'])), 'an id is used again');
  assert.deepEqual(await anyone.call('GET', '/public/push/key'), pushKey);
  await anyone.call('POST', '/public/push/subscription/tests', { subscription });
  await eventually(() => assert.equal(pushService.posts.map(({ body }) => browser.decrypt(body)).length, 1));

  await using audit = await ReadingAudit.open(databaseUrl);
  await audit.add(acknowledged);
  await eventually(async () => {
    const { lost, altered } = await audit.compare();
    assert.deepEqual({ lost, altered }, { lost: 0, altered: 0 });
    await assertRollupsAgree(audit.client);
  });
  assert.deepEqual(
    readTypes().filter((type) => !['alert.cancelled', 'alert.cleared'].includes(type)),
    [],
  );
});
