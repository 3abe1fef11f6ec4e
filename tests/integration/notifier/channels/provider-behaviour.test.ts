import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { AlertMessageContent } from '../../../../services/notifier/messages/alert-content.ts';
import type { OutgoingMessage } from '../../../../services/notifier/messages/message.ts';
import { PagerDutyModel, PushoverModel, TwilioModel } from '../../../support/channels/provider-models.ts';
import { PROVIDERS, startProvider, type Provider, type ProviderModel } from '../../../support/channels/providers.ts';
import {
  ALERT_ID,
  channelOf,
  contentOf,
  failureOf,
  messageOf,
  openTestSenders,
} from '../../../support/channels/senders.ts';
import { jsonOf } from '../../../support/hook-receiver.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { NotificationWorld } from '../../../support/notification-world.ts';

const senders = openTestSenders();
after(() => senders[Symbol.asyncDispose]());

async function open(provider: Provider, model?: ProviderModel, fields: object = {}) {
  const server = await startProvider(provider, model);
  const channel = channelOf({ ...provider.channel(server.url), ...fields });
  const send = (message: Partial<OutgoingMessage> = {}) => senders.send(channel, messageOf(message));
  return Object.assign(server, { channel, send });
}

/** The real dispatcher in front of the real PagerDuty sender. */
async function openPager(route: object = {}) {
  const model = new PagerDutyModel();
  const server = await open(PROVIDERS.pagerduty, model);
  const world = new NotificationWorld();
  world.setRoute('duty', { channels: ['pager'], ...route });
  const callsMs: number[] = [];
  /** Runs for that long, and returns the pages in that time. */
  const advance = async (seconds = 1) => {
    world.advance(seconds);
    for (const { alert: id, reason, snapshot, atMs } of world.attempts.splice(0)) {
      const acknowledged = snapshot.acknowledged && { by: 'ana', at: '', until: null };
      const state = snapshot.kind === 'cleared' ? 'cleared' : 'active';
      const contents = [contentOf({ id, state, severity: snapshot.severity, acknowledged }, { reason })];
      assert.deepEqual(await server.send({ contents }), { ok: true });
      callsMs.push(...server.posts.splice(0).map(() => atMs));
    }
    return model.pages.splice(0);
  };
  return Object.assign(server, { world, incidents: model.open, callsMs, advance });
}

test('PagerDuty pages for an alert that worsens, wherever it was acknowledged, and leaves no incident open', async () => {
  await using pager = await openPager();
  const { world, incidents, advance } = pager;
  const id = world.report('Minor');
  assert.deepEqual(await advance(), ['warning']);
  incidents.set(id, 'acknowledged');
  world.report('Moderate');
  assert.deepEqual(await advance(), ['error']);
  world.act('acknowledge');
  assert.deepEqual([await advance(), incidents.get(id)], [[], 'acknowledged']);
  world.report('Extreme');
  assert.deepEqual([await advance(), [...incidents.values()]], [['critical'], ['triggered']]);
  world.report('Minor');
  assert.deepEqual(await advance(3600), []);
  world.act('clear');
  assert.deepEqual([await advance(), incidents.size], [[], 0]);
});

test('PagerDuty pages once when an acknowledgement is released, expires or is dropped by a rise', async () => {
  await using pager = await openPager({ remind_every_s: 60 });
  const { world, advance } = pager;
  world.report('Extreme');
  world.report('Minor');
  world.act('acknowledge');
  await advance();
  world.act('release');
  assert.deepEqual(await advance(600), ['warning']);
  world.act('acknowledge', 'dev-1', 300);
  assert.deepEqual(await advance(299), []);
  world.restart();
  assert.deepEqual(await advance(600), ['warning']);
  world.act('acknowledge');
  await advance();
  world.report('Severe');
  assert.deepEqual(await advance(600), ['critical']);
  world.restart();
  assert.deepEqual(await advance(600), []);
});

test('an escalation pages although the PagerDuty incident is open', async () => {
  await using pager = await openPager({ escalation: [{ after_s: 300, channels: ['pager'] }] });
  pager.world.report('Severe');
  assert.deepEqual(await pager.advance(400), ['critical', 'critical']);
});

test('an incident that an earlier release opened is replaced, and resolved', async () => {
  const model = new PagerDutyModel();
  await using server = await open(PROVIDERS.pagerduty, model);
  model.open.set(ALERT_ID, 'acknowledged').set('other', 'triggered');
  await server.send({ contents: [contentOf({}, { reason: 'worsened' })] });
  for (const id of [ALERT_ID, 'other'])
    await server.send({ contents: [contentOf({ id, state: 'cleared' }, { reason: 'resolved' })] });
  assert.deepEqual([model.pages, model.open.size], [['critical'], 0]);
});

test('PagerDuty gets at most 120 calls a minute', async () => {
  await using pager = await openPager();
  const subjects = Array.from({ length: 45 }, (_, index) => `dev-${index}`);
  for (const subject of subjects) pager.world.report('Minor', subject);
  await pager.advance();
  for (const subject of subjects) pager.world.act('acknowledge', subject);
  await pager.advance(120);
  const { callsMs } = pager;
  assert.equal(callsMs.length, 135);
  assert.ok(callsMs.every((atMs, index) => atMs - (callsMs[index - 120] ?? 0) >= 60_000));
});

test('one Pushover emergency rings for each alert and recipient, with the latest text', async () => {
  const model = new PushoverModel();
  const [ana, ben] = ['a'.repeat(30), 'b'.repeat(30)];
  await using server = await open(PROVIDERS.pushover, model, { user_key: ana });
  const message = (reason: AlertMessageContent['reason'], id = ALERT_ID) => ({
    contents: [contentOf({ id }, { reason, title: reason })],
  });
  await server.send(message('raised', 'other'));
  for (const reason of ['raised', 'reminder', 'reminder', 'worsened'] as const) await server.send(message(reason));
  const second = channelOf({ ...PROVIDERS.pushover.channel(server.url), user_key: ben });
  await senders.send(second, messageOf(message('escalation')));
  assert.deepEqual([model.ringing(ana), model.ringing(ben)], [['raised', 'worsened'], ['escalation']]);

  server.replies.push({ status: 500 });
  assert.deepEqual(await server.send(message('reminder')), { ok: true }, 'a failed cancellation holds nothing back');
  await server.send({ contents: [contentOf({ state: 'cleared' }, { reason: 'resolved' })] });
  assert.deepEqual([model.ringing(ana), model.ringing(ben)], [['raised'], []]);
});

test('the first Pushover emergency of a device alert waits for no cancel request, but its retry does', async () => {
  await using server = await open(PROVIDERS.pushover);
  const contents = [contentOf({}, { reason: 'raised' })];
  const cancels = () => server.posts.map(({ path }) => path.includes('cancel_by_tag'));
  server.replies.push({ status: 500 });
  const sent = await server.send({ contents });
  assert.deepEqual(cancels(), [false]);
  await server.send({ contents, addresses: failureOf(sent).addresses });
  assert.deepEqual(cancels(), [false, true, false]);
});

test('an SMS that the carrier blocks fails the test, and after an alert the channel check', async () => {
  const model = new TwilioModel();
  const [first, second] = ['+15005550001', '+15005550002'];
  await using server = await open(PROVIDERS.twilio, model, { to: [first, second] });
  const sendTest = () => server.send({ purpose: 'test', contents: [], notice: { title: 'Telltale', text: 'A test.' } });
  assert.deepEqual(await sendTest(), { ok: true });

  model.errors.set(second, 30_003);
  assert.match(failureOf(await sendTest()).failure, /^recipient 2 of 2: .*30003/);
  await server.send();
  assert.equal(await senders.check(server.channel), undefined);

  model.errors.set(second, 30_034);
  assert.equal(failureOf(await sendTest()).concerns, 'channel');
  assert.deepEqual(await server.send(), { ok: true });
  assert.match(failureOf(await senders.check(server.channel)).failure, /30034.*register the number/);
  const requests = server.posts.length;
  assert.deepEqual([await senders.check(server.channel), server.posts.length], [undefined, requests]);
});

test('a Discord webhook that was deleted, or whose token was revoked, is not used again', async () => {
  await using discord = await open(PROVIDERS.discord);
  await using standard = await open(PROVIDERS.standard);
  discord.replies.push({ status: 404, body: '{"code": 10015}' }, { status: 401, body: '{"code": 50027}' });
  standard.replies.push({ status: 404 });
  const results = [await discord.send(), await discord.send(), await standard.send()];
  assert.deepEqual(
    results.map((sent) => failureOf(sent).isGone),
    [true, true, undefined],
  );
});

test('channels that share a Telegram bot start at most 30 requests in a second', async () => {
  const chats = (from: number) => ({ to: Array.from({ length: 20 }, (_, index) => String(from + index)) });
  await using server = await open(PROVIDERS.telegram, undefined, chats(100));
  const other = channelOf({ ...PROVIDERS.telegram.channel(server.url), ...chats(200) });
  const arrivalsMs: number[] = [];
  server.respond = () => (arrivalsMs.push(Date.now()), PROVIDERS.telegram.success);
  using _clock = new ManualClock('performance.now');
  const startMs = Date.now();
  await Promise.all([server.send(), senders.send(other, messageOf())]);
  assert.equal(new Set(server.posts.map((post) => jsonOf(post)['chat_id'])).size, 40);
  // A slow machine can only lower this count.
  assert.ok(arrivalsMs.filter((atMs) => atMs - startMs < 900).length <= 30);
});
