import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { StoredChannel } from '../../../../control/notifications/channels/stored-channel.ts';
import { HealthMonitor } from '../../../../control/system/health/monitor.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import { startLoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { openScratchFolder } from '../../../../testbed/stack/scratch-folder.ts';
import { channelOf, contentOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { eventually } from '../../../support/eventually.ts';
import { HookReceiver } from '../../../support/hook-receiver.ts';
import { openNotifying } from '../../../support/notifying.ts';
import { findProgram } from '../../../support/other-programs.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';
const MIDNIGHT_MS = Date.parse('2026-11-23T00:00:00Z');
const REMINDER = { purpose: 'reminder' } as const;

/** The burst is raised, because a whole day passes in seconds. */
const startNtfy = (dailyLimit: number, env: NodeJS.ProcessEnv = {}) =>
  startLoopbackServer({
    program: NTFY,
    args: ntfyArguments,
    env: { NTFY_VISITOR_MESSAGE_DAILY_LIMIT: String(dailyLimit), NTFY_VISITOR_REQUEST_LIMIT_BURST: '5000', ...env },
    readyPath: '/v1/health',
  });

const phoneAt = (url: string) => channelOf({ kind: 'webhook', preset: 'ntfy', url });

function configurationOf({ configuration }: StoredChannel) {
  assert.equal(configuration.kind, 'webhook');
  return configuration;
}

async function publishElsewhere(origin: string, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent += 1) await (await fetch(`${origin}/other`, { method: 'POST' })).text();
}

test(
  'with five phones, the switch and an alert that lasts all day, a new alarm reaches all five at 23:00',
  { skip },
  async (t) => {
    await using ntfy = await startNtfy(250);
    // Two notifiers take turns, and know of each other's messages only from the server.
    await using first = openTestSenders();
    await using second = openTestSenders();
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT_MS });
    const phones = [1, 2, 3, 4, 5].map((number) => phoneAt(`${ntfy.origin}/phone-${number}`));
    const withSwitch = configurationOf(phones[0]!);
    const stopped = { title: 'Telltale has stopped', text: 'Check its power.' };
    const reminded = [];
    for (const phone of phones) assert.deepEqual(await first.send(phone, messageOf()), { ok: true });
    for (let minute = 0; minute < 23 * 60; minute += 10) {
      await Promise.all([first.ntfyQuota.refresh(phones), second.ntfyQuota.refresh(phones)]);
      if (minute % 20 === 0) {
        assert.ok(first.ntfyQuota.allows(withSwitch, 'switch'), `no switch in minute ${minute}`);
        assert.deepEqual(await first.ntfySchedule.put(withSwitch, 'switch', stopped, 30 * MINUTE_MS), { ok: true });
      }
      if (minute > 0 && minute % 30 === 0)
        for (const [index, phone] of phones.entries())
          reminded.push((await (index % 2 === 0 ? first : second).send(phone, messageOf(REMINDER))).ok);
      t.mock.timers.tick(10 * MINUTE_MS);
    }
    for (const phone of phones) {
      assert.deepEqual(await second.send(phone, messageOf({ contents: [contentOf({}, { title: 'Smoke' })] })), {
        ok: true,
      });
      assert.match(await (await fetch(`${configurationOf(phone).url}/json?poll=1`)).text(), /"title":"Smoke"/);
    }
    assert.ok(reminded.slice(0, 110).every(Boolean), 'every phone is reminded for 11 hours');
  },
);

test('a small limit is shared in proportion, and is whole again at midnight UTC', { skip }, async (t) => {
  await using ntfy = await startNtfy(20);
  await using senders = openTestSenders();
  t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT_MS - MINUTE_MS });
  const phone = phoneAt(`${ntfy.origin}/phone`);
  const allowsSwitch = () => senders.ntfyQuota.allows(configurationOf(phone), 'switch');
  await publishElsewhere(ntfy.origin, 2);
  await senders.ntfyQuota.refresh([phone]);
  let reminders = 0;
  while ((await senders.send(phone, messageOf(REMINDER))).ok) reminders += 1;
  assert.equal(reminders, 11);
  const confirmation = { isConfirmation: true, contents: [], notice: { title: 'Acknowledged', text: 'By Ana.' } };
  for (const fields of [REMINDER, confirmation]) {
    const { failure, ...kind } = failureOf(await senders.send(phone, messageOf(fields)));
    assert.match(failure, /^not sent: .* is kept for new alerts until midnight UTC: send fewer/);
    assert.deepEqual(kind, { ok: false, concerns: 'recipient', isFinal: true });
  }
  let escalations = 0;
  for (; allowsSwitch(); escalations += 1)
    assert.deepEqual(await senders.send(phone, messageOf({ purpose: 'escalation' })), { ok: true });
  assert.equal(escalations, 4);
  t.mock.timers.tick(MINUTE_MS);
  assert.ok(allowsSwitch());
  assert.deepEqual(await senders.send(phone, messageOf(REMINDER)), { ok: true });
});

test('a login shares the quota of its address, unless it has a tier', { skip }, async () => {
  await using folder = await openScratchFolder(tmpdir(), 'ntfy-users-');
  const env = { NTFY_AUTH_FILE: join(folder.path, 'users.db'), NTFY_AUTH_DEFAULT_ACCESS: 'read-write' };
  await using ntfy = await startNtfy(10, env);
  for (const command of [
    'tier add --message-limit 1000 pro',
    'user add free',
    'user add paid',
    'user change-tier paid pro',
  ])
    execFileSync(NTFY!, command.split(' '), { env: { ...env, NTFY_PASSWORD: 'secret' }, stdio: 'pipe' });
  await using senders = openTestSenders();
  const phones = ['', 'free:secret@', 'paid:secret@'].map((login) =>
    phoneAt(`${ntfy.origin.replace('//', `//${login}`)}/phone`),
  );
  await senders.ntfyQuota.refresh(phones);
  for (let sent = 0; sent < 7; sent += 1) await senders.send(phones[0]!, messageOf());
  const reminders = await Promise.all(phones.map((phone) => senders.send(phone, messageOf(REMINDER))));
  assert.deepEqual(
    reminders.map(({ ok }) => ok),
    [false, false, true],
  );
});

test(
  'once the quota is spent, only the first attempt of an urgent alarm reaches the server for five minutes',
  { skip },
  async (t) => {
    await using ntfy = await startNtfy(1);
    await publishElsewhere(ntfy.origin, 1);
    const refusal = await fetch(`${ntfy.origin}/other`, { method: 'POST' });
    const reply = { status: refusal.status, body: await refusal.text() };
    // Repeats the real refusal, and counts the requests.
    await using server = await new HookReceiver().start();
    server.respond = () => reply;
    await using senders = openTestSenders();
    t.mock.timers.enable({ apis: ['Date'], now: MIDNIGHT_MS });
    const phones = [1, 2, 3].map((number) => phoneAt(`${server.url}/phone-${number}`));
    const waiting = messageOf({ contents: [contentOf({ severity: 'Moderate' }, { urgency: 'high' })] });
    const alarm = messageOf();
    for (let retry = 0; retry < 30; retry += 1) {
      for (const phone of phones) {
        const { failure, ...kind } = failureOf(await senders.send(phone, waiting));
        assert.match(failure, /^the daily quota of .* is spent until midnight UTC: send fewer/);
        assert.deepEqual(kind, { ok: false, concerns: 'channel' });
      }
      if (retry >= 10) await senders.send(phones[1]!, alarm);
      assert.equal(server.posts.length, retry >= 10 ? 2 : 1);
      t.mock.timers.tick(10_000);
    }
    server.respond = () => ({ status: 200 });
    t.mock.timers.tick(100_000);
    assert.deepEqual(await senders.send(phones[2]!, waiting), { ok: true });
  },
);

test('health warns while a quota is low', { skip }, async () => {
  await using ntfy = await startNtfy(10);
  await publishElsewhere(ntfy.origin, 7);
  await using platform = await openNotifying();
  await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'Phone', url: `${ntfy.origin}/phone` });
  await platform.startNotifier();
  const finding = await eventually(async () => {
    const { findings } = await new HealthMonitor(platform.stores).report();
    return findings.find(({ code }) => code === 'ntfy-quota-low') ?? assert.fail('no warning');
  });
  assert.equal(finding.level, 'warning');
  assert.equal(describeFinding(finding).title, `the daily quota of ${new URL(ntfy.origin).host} is running out`);
});
