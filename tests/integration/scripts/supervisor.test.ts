import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { Supervisor } from '../../../runtime/supervisor/supervisor.ts';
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
