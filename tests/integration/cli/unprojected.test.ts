import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseApiKey } from '../../../core/identity/api-key.ts';
import { parseEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { runTelltale, type CommandRun } from '../../support/command-line.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

/** Longer than a command waits for Redis, or for a worker. */
const WAIT_MS = 60_000;

async function skipWaitForWorker(run: () => Promise<CommandRun>): Promise<CommandRun> {
  using clock = new ManualClock('Date.now');
  const hurry = setInterval(() => clock.advance(WAIT_MS), 50);
  return await run().finally(() => clearInterval(hurry));
}

/** Time passes only once the command has turned to Redis, so that none of the database's timeouts does. */
async function runWithoutRedis(run: (redisUrl: string) => Promise<CommandRun>): Promise<CommandRun> {
  await using away = createServer((socket) => socket.destroy());
  await once(away.listen(0, '127.0.0.1'), 'listening');
  using clock = new ManualClock('setTimeout');
  away.once('connection', () => clock.advance(WAIT_MS));
  return await run(`redis://:secret@127.0.0.1:${(away.address() as AddressInfo).port}`);
}

test('what is shown only once is shown, and a key that is registered stays, when no worker runs or Redis is away', async () => {
  await using stores = await openWorkerStores();
  const folder = await mkdtemp(join(tmpdir(), 'telltale-unprojected-'));
  const run = (redisUrl: string, ...args: readonly string[]) =>
    runTelltale(args, { DATABASE_URL: stores.databaseUrl, REDIS_URL: redisUrl });
  const add = (redisUrl: string, name: string) =>
    run(redisUrl, 'devices', 'add', name, '--new-key', join(folder, `${name}.pem`));
  try {
    const withoutWorker = await skipWaitForWorker(() => add(stores.server.url, 'dev-1'));
    const withoutRedis = await runWithoutRedis((away) => add(away, 'dev-2'));
    const token = await skipWaitForWorker(() => run(stores.server.url, 'enrol-token', '--json'));
    for (const { code, stdout, stderr } of [withoutWorker, withoutRedis]) {
      assert.equal(code, 1, stderr);
      assert.match(stderr, /The change is saved, so do not repeat it, but the services have not received it yet: /);
      assert.ok(!stderr.includes('secret'), stderr);
      assert.ok(parseApiKey(stdout.trim()) !== undefined, stdout);
    }
    for (const name of ['dev-1', 'dev-2']) {
      assert.match(await readFile(join(folder, `${name}.pem`), 'utf8'), /PRIVATE KEY/);
      const { rowCount } = await stores.database.query('SELECT FROM device_keys WHERE device_id = $1', [name]);
      assert.equal(rowCount, 1);
    }
    assert.equal(token.code, 1);
    const made = JSON.parse(token.stdout) as { readonly token: string };
    assert.ok(parseEnrolmentToken(made.token) !== undefined);

    const again = await add(stores.server.url, 'dev-1');
    assert.notEqual(again.code, 0);
    await stat(join(folder, 'dev-1.pem'));
    const wrong = await run(
      stores.server.url,
      'devices',
      'add',
      'dev-3',
      '--new-key',
      join(folder, 'x.pem'),
      '--lat',
      '',
    );
    assert.equal(wrong.code, 2);
    await assert.rejects(stat(join(folder, 'x.pem')));
  } finally {
    await rm(folder, { recursive: true });
  }
});
