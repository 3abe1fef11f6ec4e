import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { withRedis } from '../../../cli/stores/with-stores.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseRestarts } from '../../../contracts/redis/restart-record.ts';
import { startPglite } from '../../../runtime/database/start-pglite.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { Supervisor } from '../../../runtime/supervisor/supervisor.ts';
import { createScratchFolder } from '../../support/backups.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { startRedis } from '../../support/redis.ts';

const start = () => startProcess({ name: 'sleep', command: 'sleep', args: ['600'], env: { PATH: process.env.PATH } });
const WORKER = { name: 'worker', logPath: 'worker.log', start } as const;

test('a part that has run for a minute each time is restarted however often it dies', async () => {
  await using redis = await startRedis();
  using clock = new ManualClock('performance.now');
  const supervisor = new Supervisor(tmpdir(), () => undefined);
  const part = await supervisor.start(WORKER);
  supervisor.beginRestarts(redis.url);
  for (let deaths = 0; deaths < 9; deaths += 1) {
    const { running } = part;
    clock.advance(60_000);
    running.signal('SIGKILL');
    await eventually(() => assert.notEqual(part.running, running));
  }
  assert.equal(supervisor.fatalExit, undefined);
  await part.release().stop(0);
  await supervisor.reportRestarts();
});

test('a part that dies during the start ends it at once, and names the part', async () => {
  const supervisor = new Supervisor(tmpdir(), () => undefined);
  (await supervisor.start(WORKER)).running.signal('SIGKILL');
  assert.equal((await supervisor.failed).message, 'sleep exited unexpectedly (SIGKILL).');
  assert.equal(supervisor.fatalExit?.part, 'worker');
});

test('a process that dies before it is ready is not reported as restarted', async () => {
  await using redis = await startRedis();
  const supervisor = new Supervisor(tmpdir(), () => undefined);
  const readiness: PromiseWithResolvers<void>[] = [];
  const untilReady = () => readiness[readiness.push(Promise.withResolvers()) - 1]!.promise;
  const part = await supervisor.start({ ...WORKER, untilReady });
  supervisor.beginRestarts(redis.url);
  for (const attempts of [1, 2]) {
    readiness.at(-1)?.reject(new Error('it has exited'));
    part.running.signal('SIGKILL');
    await eventually(() => assert.equal(readiness.length, attempts));
  }
  const readRestarts = () =>
    withRedis(redis.url, async (client) => parseRestarts(await client.hgetall(redisKeys.installation)));
  assert.deepEqual(await readRestarts(), []);
  readiness[1]!.resolve();
  await eventually(async () => assert.equal((await readRestarts())[0]?.count, 1));
  await part.release().stop(0);
});

test('the embedded database exits if its port is taken, so that it is started again', async () => {
  await using scratch = await createScratchFolder();
  const port = await findFreePort();
  await using _rival = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  const options = { port, folder: join(scratch.path, 'pglite'), logPath: join(scratch.path, 'pglite.log') };
  await assert.rejects(startPglite(options), /exited before it was ready[^]*EADDRINUSE/);
});
