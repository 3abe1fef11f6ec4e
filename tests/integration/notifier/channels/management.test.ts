import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ROLLBACK_CHECKS } from '../../../../cli/system/migrations/rollback-checks.ts';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { checkHealth } from '../../../../cli/system/doctor/health-check.ts';
import { channelUpdateSchema, newChannelSchema } from '../../../../contracts/operations/channels.ts';
import { newDrillSchema } from '../../../../contracts/operations/drills.ts';
import {
  addChannel,
  changeChannel,
  removeChannel,
} from '../../../../control/notifications/channels/change-channels.ts';
import { findChannel } from '../../../../control/notifications/channels/list-channels.ts';
import { sendTestNotification } from '../../../../control/notifications/channels/send-test.ts';
import { loadChannels } from '../../../../control/notifications/channels/stored-channel.ts';
import { findDelivery } from '../../../../control/notifications/deliveries/deliveries.ts';
import { startDrill } from '../../../../control/notifications/drills/start-drill.ts';
import type { Outcome } from '../../../../control/outcome.ts';
import { HealthMonitor } from '../../../../control/system/health/monitor.ts';
import { toPlatformProblems } from '../../../../control/system/health/present.ts';
import { createLogger } from '../../../../platform/log/logger.ts';
import { RoutingDirectory } from '../../../../services/notifier/directory/directory.ts';
import { NotifierRegistryCache } from '../../../../services/notifier/directory/registry-cache.ts';
import { sendToAdmins } from '../../../../services/notifier/health/send-to-admins.ts';
import { PROVIDERS, startProvider } from '../../../support/channels/providers.ts';
import { openTestSenders } from '../../../support/channels/senders.ts';
import { runTelltale } from '../../../support/command-line.ts';
import { ADMIN, refusalOf, valueOf } from '../../../../testbed/registry/control.ts';
import { eventually } from '../../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../../support/hook-receiver.ts';
import { MailServer, smtpReply } from '../../../../testbed/stack/mail-server.ts';
import { openNotifying, type Notifying } from '../../../support/notifying.ts';

let platform: Notifying;
before(async () => {
  platform = await openNotifying();
  await platform.addPerson('marta');
  await platform.startNotifier();
});
after(() => platform[Symbol.asyncDispose]());

const change = (id: string, fields: object) =>
  changeChannel(platform.accounts, ADMIN, id, channelUpdateSchema.parse(fields));
const find = async (id: string, actor = ADMIN) => valueOf(await findChannel(platform.accounts, actor, id));

/** Everything about a channel that can be read without the key ring, or by an operator. */
async function readable(id: string): Promise<string> {
  const { rows } = await platform.stores.database.query(
    'SELECT (SELECT json_agg(c) FROM channels c) AS channels, (SELECT json_agg(a) FROM audit_entries a) AS audit',
  );
  return JSON.stringify([rows, await find(id, { ...ADMIN, role: 'operator' })]);
}

for (const id of [
  'telegram',
  'pushover',
  'pagerduty',
  'twilio',
  'fcm',
  'slack',
  'discord',
  'teams',
  'apprise',
] as const) {
  test(`${id} is added, edited, tested and removed, and its secrets stay sealed`, async () => {
    const provider = PROVIDERS[id];
    await using server = await startProvider(provider);
    await platform.addChannel({ name: id, ...provider.channel(server.url) });
    valueOf(await change(id, { name: 'Renamed', rate_per_minute: 600 }));
    const { name, kind, settings } = await find(id);
    assert.deepEqual([name, settings.preset ?? kind, settings.rate_per_minute], ['Renamed', id, 600]);

    const { delivery } = valueOf(await sendTestNotification(platform.stores, ADMIN, id));
    await eventually(async () =>
      assert.equal(valueOf(await findDelivery(platform.accounts, ADMIN, delivery)).state, 'delivered'),
    );
    assert.equal(server.posts.filter(({ path }) => path !== '/token').length, 1);

    assert.doesNotMatch(await readable(id), /sEcReT|PRIVATE KEY|u{30}|1001234567|525512345678/);
    valueOf(await removeChannel(platform.accounts, ADMIN, id));
  });
}

test('the command line manages a channel, and asks to confirm a test that was only queued', async (t) => {
  await using server = await startProvider(PROVIDERS.twilio);
  const folder = mkdtempSync(join(tmpdir(), 'telltale-channel-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'channel.json');
  const run = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runTelltale(['channels', ...args], platform.settings);
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  writeFileSync(file, JSON.stringify({ name: 'SMS', ...PROVIDERS.twilio.channel(server.url) }));
  await run('add', file);
  writeFileSync(file, JSON.stringify({ to: ['+525511111111', '+525522222222'] }));
  await run('set', 'sms', file);
  assert.match(await run('test', 'sms'), /check that the test arrived/);
  assert.equal(server.posts.length, 2);
  await run('remove', 'sms');

  writeFileSync(file, JSON.stringify({ kind: 'webhook', name: 'Relay', preset: 'shelly', url: server.url }));
  assert.doesNotMatch((await run('add', file)) + (await run('rotate', 'relay')), /whsec_|this secret/);
  assert.match(await run('rotate', 'relay', '--json'), /"secret": ?"whsec_/);
  await run('remove', 'relay');
});

test('credentials do not follow a channel to another API, mail server or CA', async () => {
  const ca = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----';
  await using server = await new HookReceiver().start();
  await using mail = await new MailServer().start();
  const oauth = { token_url: server.url, client_id: 'app', client_secret: 'sEcReT' };
  await platform.addChannel({ name: 'Pager', ...PROVIDERS.pushover.channel(server.url) });
  await platform.addMailChannel(mail.port, { id: 'oauth', user: 'ana', oauth, from: 'Town Hall <a@example.org>' });
  for (const [id, fields, pointer] of [
    ['pager', { api_url: `${server.url}/other` }, '/token'],
    ['pager', { api_url: `${server.url}/other`, token: 't'.repeat(30) }, '/user_key'],
    ['oauth', { security: 'tls' }, '/oauth'],
    ['oauth', { ca }, '/oauth'],
  ] as const) {
    const changed = await change(id, fields);
    assert.equal(changed.ok ? 'accepted' : changed.error.errors?.[0]?.pointer, pointer);
  }
  valueOf(await change('oauth', { ca, oauth }));
  assert.doesNotMatch(await readable('oauth'), /sEcReT/);
  assert.equal((await find('oauth')).settings.from, 'Town Hall <a@example.org>');
  for (const id of ['pager', 'oauth']) valueOf(await removeChannel(platform.accounts, ADMIN, id));
});

test('names without Latin letters get free ids, and Home Assistant is marked as unconfirmed', async () => {
  await using receiver = await new HookReceiver().start();
  const add = (name: string, preset: string) =>
    platform.addChannel({ kind: 'webhook', name, preset, url: receiver.url });
  assert.deepEqual(
    [(await add('Σειρήνα', 'standard')).id, (await add('消防署', 'home-assistant')).id],
    ['webhook', 'webhook-2'],
  );
  assert.deepEqual([(await find('webhook')).unconfirmed, (await find('webhook-2')).unconfirmed], [undefined, true]);
});

test('an admin sees and edits fixed recipients, and the channel also carries a drill', async () => {
  await using server = await new MailServer().start();
  await platform.addMailChannel(server.port, { id: 'list', to: ['desk@example.org'] });
  valueOf(await change('list', { to: ['hall@example.org'] }));
  assert.deepEqual((await find('list')).settings.to, ['hall@example.org']);
  const drill = { name: 'Drill', to: { people: ['marta'] }, channels: ['list'], time_zone: 'UTC', at_night: true };
  valueOf(await startDrill(platform.accounts, ADMIN, newDrillSchema.parse(drill)));
  await eventually(() =>
    assert.deepEqual(
      server.mails.map(({ recipients }) => recipients),
      [['marta@example.org']],
    ),
  );
  valueOf(await change('list', { disabled: true }));
});

test("a denied relay and a 410 are reported as problems, in the server's words", async () => {
  await using server = await new MailServer({
    onRcptTo: (_address, _session, done) => done(smtpReply('554 5.7.1 Relay access denied')),
  }).start();
  await using receiver = await new HookReceiver().start();
  receiver.replies.push({ status: 410, body: 'decommissioned' });
  await platform.addMailChannel(server.port, { id: 'relay' });
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ to: { people: ['marta'] }, channels: ['relay', 'siren'], every_channel: true });
  await platform.tell('raised');
  const { database } = platform.stores;
  await eventually(async () => {
    const problems = JSON.stringify(toPlatformProblems(await new HealthMonitor(platform.stores).report()));
    assert.match(problems, /554 5\.7\.1 Relay access denied/);
    assert.match(problems, /410: decommissioned/);
    assert.equal((await find('siren')).state, 'disabled');
  });
  assert.match(
    JSON.stringify(await checkHealth(database, platform.stores.server.url, 0)),
    /siren delivers nothing.+channels enable siren/,
  );
});

const pointersOf = (outcome: Outcome<unknown>) => refusalOf(outcome).errors?.map(({ pointer }) => pointer);

test('null removes a stored secret, and the next message goes without it', async () => {
  await using receiver = await new HookReceiver().start();
  const login = { user: 'ana', password: 'sEcReT' };
  const oauth = { token_url: receiver.url, client_id: 'app', client_secret: 'sEcReT' };
  await platform.addChannel({ kind: 'webhook', name: 'Bearer', preset: 'ntfy', url: receiver.url, token: 'sEcReT' });
  await platform.addChannel({ kind: 'mqtt', name: 'Broker', url: `mqtt://127.0.0.1:${receiver.port}`, ...login });
  await platform.addMailChannel(receiver.port, { id: 'login', ...login, oauth });
  valueOf(await change('bearer', { token: null }));
  valueOf(await change('broker', { password: null }));
  assert.deepEqual(pointersOf(await change('login', { user: null, password: null })), ['/user']);
  valueOf(await change('login', { user: null, password: null, oauth: null }));

  const ids = ['bearer', 'broker', 'login'];
  assert.doesNotMatch(JSON.stringify(await loadChannels(platform.stores.database, platform.keyRing, ids)), /sEcReT/);
  const [hook, broker, mail] = await Promise.all(ids.map(async (id) => (await find(id)).settings));
  assert.deepEqual(
    [hook?.has_token, broker?.has_password, mail?.has_password, mail?.user, mail?.oauth],
    [false, false, false, null, undefined],
  );
  valueOf(await sendTestNotification(platform.stores, ADMIN, 'bearer'));
  await eventually(() =>
    assert.deepEqual(
      receiver.posts.map(({ headers }) => headers.authorization),
      [undefined],
    ),
  );
  for (const id of ids) valueOf(await removeChannel(platform.accounts, ADMIN, id));
});

test('a refusal names the fields to correct', async () => {
  await using server = await new HookReceiver().start();
  const pushover = { name: 'Taken', ...PROVIDERS.pushover.channel(server.url) };
  await platform.addChannel(pushover);
  await platform.addMailChannel(server.port, { id: 'typed' });
  const add = (channel: object, actor = ADMIN) => addChannel(platform.accounts, actor, newChannelSchema.parse(channel));
  const notices = { name: 'Notices', health_notices: true };
  const outcomes = [
    await add(pushover),
    await change('taken', { token: null }),
    await change('taken', { api_url: `${server.url}/other` }),
    await change('typed', { from: 'Hall', to: ['desk@example.org', 'desk'] }),
    await add({ ...notices, kind: 'webhook', preset: 'shelly', url: server.url }),
    await add({ ...notices, kind: 'mqtt', url: `mqtt://127.0.0.1:${server.port}` }),
    await add({ ...notices, ...PROVIDERS.fcm.channel(server.url) }),
    await add({ ...pushover, ...notices }, { ...ADMIN, zones: ['north'] }),
  ];
  assert.deepEqual(
    outcomes.map((outcome) => pointersOf(outcome)?.join()),
    [...['/name', '/token', '/token,/user_key', '/from,/to/1'], ...Array<string>(4).fill('/health_notices')],
  );
  for (const id of ['taken', 'typed']) valueOf(await removeChannel(platform.accounts, ADMIN, id));
});

test("only ntfy has replies, and only a shared ntfy channel has a dead man's switch", async () => {
  const phone = { kind: 'webhook', id: 'switched', name: 'Phone', preset: 'ntfy', url: 'http://127.0.0.1:9/topic' };
  const add = (more: object, actor = ADMIN) =>
    addChannel(platform.accounts, actor, newChannelSchema.parse({ ...phone, ...more }));
  const outcomes = [
    await add({ preset: 'slack', replies: true }),
    await add({ preset: 'standard', dead_man_switch: true }),
    await add({ dead_man_switch: true }, { ...ADMIN, zones: ['north'] }),
  ];
  valueOf(await add({ dead_man_switch: true }));
  outcomes.push(await change('switched', { preset: 'discord' }));
  assert.deepEqual(
    outcomes.map((outcome) => pointersOf(outcome)?.join()),
    ['/replies', ...Array<string>(3).fill('/dead_man_switch')],
  );
  const { redis } = platform.stores;
  const older = JSON.stringify({ service: 'notifier', machine: 'a', version: '0.7.0' });
  await redis.zadd(redisKeys.processes, Date.now() + 60_000, older);
  const second = newChannelSchema.parse({ ...phone, id: 'second', dead_man_switch: true });
  const refused = await addChannel({ ...platform.accounts, redis }, ADMIN, second);
  await redis.zrem(redisKeys.processes, older);
  assert.match(JSON.stringify(refused), /upgrade-unfinished/);
  const findBlockers = async () => {
    const results = await Promise.all(
      ROLLBACK_CHECKS['0.7.0'].blockers.map(({ sql }) => platform.stores.database.query<{ object: string }>(sql)),
    );
    return results.flatMap(({ rows }) => rows.map(({ object }) => object));
  };
  assert.deepEqual(await findBlockers(), ["the dead man's switch of the channel switched"]);
  valueOf(await change('switched', { dead_man_switch: false }));
  assert.deepEqual(await findBlockers(), []);
  valueOf(await removeChannel(platform.accounts, ADMIN, 'switched'));
});

test('health notices go through the channels that report so, and programs get them as events', async () => {
  await using server = await new HookReceiver().start();
  const at = (id: string) => `${server.url}/${id}`;
  const hook = (preset: string, id: string, more = {}) => ({
    kind: 'webhook',
    id,
    preset,
    url: `${at(id)}/topic`,
    ...more,
  });
  const channels = [
    hook('ntfy', 'chosen', { health_notices: true }),
    hook('ntfy', 'unrouted'),
    hook('slack', 'admin-chat'),
    hook('slack', 'muted-chat'),
    hook('standard', 'admin-program'),
    hook('standard', 'program', { health_notices: true }),
    hook('home-assistant', 'home', { health_notices: true }),
    { ...PROVIDERS.pagerduty.channel(at('duty')), id: 'duty', health_notices: true },
  ];
  for (const channel of channels) await platform.addChannel({ name: 'Channel', ...channel });
  await platform.addRoute({
    id: 'admins',
    // Leaves out the active alert of an earlier test.
    status: ['Test'],
    to: { roles: ['admin'] },
    channels: ['admin-chat', 'muted-chat', 'admin-program'],
  });
  valueOf(await change('muted-chat', { health_notices: false }));
  await platform.untilDirectoryIsCurrent();

  await using sender = openTestSenders();
  const { redis } = platform.stores;
  const log = createLogger('notifier', 'silent');
  const directory = new RoutingDirectory(redis, platform.keyRing, log, () => undefined);
  await directory.refresh();
  const registry = new NotifierRegistryCache(redis, log);
  const context = { directory, registry, sender, keyRing: platform.keyRing, publicUrl: 'https://alerts.example.org' };
  const build = () => ({ title: 'No worker', text: 'Start one.', action: { text: 'Open', url: context.publicUrl } });
  for (const health of ['degraded', 'recovered'] as const) assert.ok(await sendToAdmins(context, { health, build }));

  const bodiesAt = (id: string) => server.posts.filter(({ path }) => path.startsWith(`/${id}/`)).map(jsonOf);
  const carriers = ['chosen', 'admin-chat', 'program', 'home', 'duty'];
  for (const { id } of channels) {
    const expected = carriers.includes(id) ? [true, 2] : [false, 0];
    assert.deepEqual([(await find(id)).health_notices, bodiesAt(id).length], expected, id);
  }
  const data = { title: 'No worker', message: 'Start one.', url: context.publicUrl };
  assert.deepEqual(
    bodiesAt('program').map((body) => [body['type'], body['data']]),
    [
      ['health.degraded', data],
      ['health.recovered', data],
    ],
  );
  assert.deepEqual(bodiesAt('home')[0], { event: 'health.degraded', ...data });
  assert.deepEqual(
    bodiesAt('duty').map((body) => [body['event_action'], body['dedup_key']]),
    ['trigger', 'resolve'].map((action) => [action, 'health-alerts.example.org']),
  );
});
