import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { changeChannel } from '../../../../control/notifications/channels/change-channels.ts';
import { HealthMonitor } from '../../../../control/system/health/monitor.ts';
import { findFreePort } from '../../../../runtime/process/free-port.ts';
import { ADMIN, valueOf } from '../../../../testbed/registry/control.ts';
import { startLoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { channelOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { eventually } from '../../../support/eventually.ts';
import { openNotifying } from '../../../support/notifying.ts';
import { findProgram } from '../../../support/other-programs.ts';
import { startProgram } from '../../../support/process.ts';
import { startWorkerProcess } from '../../../support/worker-process.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';
const PAUSES_MS = {
  'prove links': 500,
  'check health': 500,
  'check switches': 200,
  'retry switch': 1000,
  'renew switch': 2000,
  'delay switch': 20_000,
};
/** ntfy sends the messages that are due at this interval. */
const SENDER_S = 10;
const WITHIN_MS = 60_000;

const startNtfy = () =>
  startLoopbackServer({
    program: NTFY,
    args: ntfyArguments,
    env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
    readyPath: '/v1/health',
  });

const eventSchema = z.object({
  event: z.string(),
  time: z.number(),
  sequence_id: z.string().optional(),
  title: z.string().optional(),
  message: z.string().optional(),
  priority: z.number().optional(),
});

async function readMessages(url: string, query = '') {
  const lines = (await (await fetch(`${url}/json?poll=1${query}`)).text()).split('\n').filter(Boolean);
  return lines.map((line) => eventSchema.parse(JSON.parse(line))).filter(({ event }) => event === 'message');
}

test('a restart and a failover give no message, and a kill gives one, with one all-clear', { skip }, async () => {
  await using ntfy = await startNtfy();
  await using platform = await openNotifying();
  const { redis, server, databaseUrl } = platform.stores;
  await using _worker = await startWorkerProcess(server.url, databaseUrl);
  const url = `${ntfy.origin}/secret-topic`;
  await platform.addChannel({ kind: 'webhook', name: 'Phone', preset: 'ntfy', url, dead_man_switch: true });
  const start = async () =>
    await startProgram('tests/support/hasty-notifier.js', [JSON.stringify(PAUSES_MS)], {
      ...platform.settings,
      TELLTALE_NOTIFIER_DISK_DIR: 'none',
      TELLTALE_NOTIFIER_ADMIN_PORT: String(await findFreePort()),
    });
  const readScheduled = async () =>
    (await readMessages(url, '&sched=1')).filter(({ time }) => time > Date.now() / 1000);
  const untilScheduled = (afterS = 0) =>
    eventually(async () => {
      const [only, ...others] = await readScheduled();
      assert.ok(only && only.time > afterS && others.length === 0, 'not renewed');
      return only;
    }, WITHIN_MS);

  await using stopped = await start();
  const first = await untilScheduled();
  await stopped[Symbol.asyncDispose]();
  const left = await untilScheduled();
  await using killed = await start();
  const restarted = await untilScheduled(left.time);
  await using standby = await start();
  await untilScheduled(restarted.time + 2);
  killed.running.kill('SIGKILL');
  await untilScheduled(left.time + PAUSES_MS['delay switch'] / 1000 + SENDER_S);
  assert.deepEqual(await readMessages(url), []);
  assert.doesNotMatch(JSON.stringify(await redis.hgetall(redisKeys.deadManSwitches)), /secret-topic/);
  const { findings } = await new HealthMonitor(platform.stores).report();
  assert.equal(findings.find(({ code }) => code === 'switch-private')?.level, 'info');

  standby.running.kill('SIGKILL');
  const [message] = await eventually(async () => {
    const messages = await readMessages(url);
    assert.equal(messages.length, 1);
    return messages;
  }, WITHIN_MS);
  assert.equal(message?.priority, 4);
  assert.match(message.message ?? '', /^It last checked in at \d\d:\d\d/);

  await using _last = await start();
  const next = await untilScheduled();
  assert.notEqual(next.sequence_id, first.sequence_id);
  await untilScheduled(next.time + 4);
  assert.deepEqual(
    (await readMessages(url)).map(({ title }) => title),
    ['Telltale is not working or is unreachable', 'Telltale is working again'],
  );

  const { time } = await untilScheduled();
  valueOf(await changeChannel(platform.accounts, ADMIN, 'phone', { dead_man_switch: false }));
  await eventually(async () => assert.deepEqual(await readScheduled(), []));
  assert.ok(Date.now() / 1000 < time, 'it was delivered instead of cancelled');
});

test("a current server passes the channel's test", { skip }, async () => {
  await using ntfy = await startNtfy();
  await using senders = openTestSenders();
  const channel = channelOf({ kind: 'webhook', preset: 'ntfy', url: `${ntfy.origin}/t`, dead_man_switch: true });
  const notice = { status: 'Test', title: 'Telltale', text: 'It works.' } as const;
  assert.deepEqual(await senders.send(channel, messageOf({ purpose: 'test', contents: [], notice })), { ok: true });
});
