import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { planRollback } from '../../../../cli/system/migrations/plan-rollback.ts';
import { channelUpdateSchema, newChannelSchema } from '../../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../../contracts/operations/routes.ts';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { addChannel, changeChannel } from '../../../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../../../control/notifications/routes/change-routes.ts';
import { HealthMonitor } from '../../../../control/system/health/monitor.ts';
import { ROLLBACK_TARGETS } from '../../../../platform/postgres/rollback-target.ts';
import { createCallLimiter } from '../../../../services/notifier/channels/twilio-call-limiter.ts';
import type { AlertMessageContent } from '../../../../services/notifier/messages/alert-content.ts';
import { ADMIN, refusalOf, valueOf } from '../../../../testbed/registry/control.ts';
import { TwilioCallModel } from '../../../support/channels/provider-models.ts';
import { PROVIDERS, startProvider } from '../../../support/channels/providers.ts';
import { channelOf, contentOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { eventually } from '../../../support/eventually.ts';
import type { HookReceiver } from '../../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../../support/notifying.ts';

const model = new TwilioCallModel();
const senders = openTestSenders();
let platform: Notifying;
let server: HookReceiver;

const fieldsOf = (more: object = {}) => ({ ...PROVIDERS.twilio.channel(server.url), call: true, ...more });
const escalationOf = (content: Partial<AlertMessageContent> = {}, language: 'en' | 'es' = 'en') =>
  messageOf({ purpose: 'escalation', language, contents: [contentOf({}, content)] });
const stores = () => ({ ...platform.accounts, redis: platform.stores.redis });
const change = (id: string, fields: object) => changeChannel(stores(), ADMIN, id, channelUpdateSchema.parse(fields));

before(async () => {
  platform = await openNotifying();
  server = await startProvider(PROVIDERS.twilio, model);
  await platform.addChannel(fieldsOf({ name: 'Call' }));
  await platform.addChannel(fieldsOf({ name: 'SMS', call: false, api_url: `${server.url}/none` }));
});
beforeEach(() => {
  model.calls.length = 0;
  model.status = 'completed';
});
after(async () => {
  for (const each of [platform, server, senders]) await each[Symbol.asyncDispose]();
});

test('signs and units are written out', async () => {
  for (const [title, language, spoken] of [
    ['Freezer-2: -9 °C', 'en', 'Freezer-2: minus 9 degrees Celsius.'],
    ['Tank: −0,5 °C/min', 'es', 'Tank: menos 0,5 grados Celsius por minuto.'],
    ['Air: 1,200 µg/m³ for 1 h 5 min', 'en', 'Air: 1,200 micrograms per cubic metre for 1 hour 5 minutes.'],
    ['Line: outside ±5 A, 3 doors', 'en', 'Line: outside plus or minus 5 amperes, 3 doors.'],
  ] as const) {
    await senders.send(channelOf(fieldsOf()), escalationOf({ title }, language));
    const { text = '', times } = model.calls.pop() ?? {};
    assert.ok(text.includes(spoken), text);
    assert.equal(times, 3);
  }
});

test('a call gives the instruction, and starts by saying that an exercise is one', async () => {
  const content = { exerciseNote: 'Exercise. This is not a real alert.', instruction: 'Move the vaccines' };
  await senders.send(channelOf(fieldsOf()), escalationOf(content));
  assert.match(model.calls[0]?.text ?? '', /^Exercise\. .* Move the vaccines\. Answering/);
});

test('user text stays text, and the longest still fits', async () => {
  const title = '</Say><Dial>+15005550001</Dial> & "x" ]]>';
  const long = '&😀'.repeat(2000);
  for (const content of [{ title: `${title}\0\uD800\uFFFF` }, { title: long, evidenceText: long, instruction: long }])
    assert.deepEqual(await senders.send(channelOf(fieldsOf()), escalationOf(content)), { ok: true });
  assert.ok(model.calls[0]?.text.includes(title));
  assert.match(model.calls[1]?.text ?? '', /in a message about it\.$/);
});

test('a failed call is a failure of the channel, an unanswered one is not, and an all-clear makes none', async () => {
  const channel = channelOf(fieldsOf());
  model.status = 'no-answer';
  await senders.send(channel, escalationOf());
  assert.equal(await senders.check(channel), undefined);
  model.status = 'failed';
  await senders.send(channel, escalationOf());
  assert.match(failureOf(await senders.check(channel)).failure, /could not connect the call/);
  const notice = { title: 'Telltale', text: 'It works.' };
  const tested = await senders.send(channel, messageOf({ purpose: 'test', contents: [], notice }));
  assert.match(failureOf(tested).failure, /could not connect the call/);
  assert.equal(failureOf(await senders.send(channel, messageOf())).isFinal, true);
  assert.equal(model.calls.length, 3);
});

test('processes and channels share the limit of a number, and a rejected request does not use it up', async () => {
  const open = () => openTestSenders({}, undefined, { limitCall: createCallLimiter(platform.stores.redis) });
  await using first = open();
  await using second = open();
  const to = ['+525500000001'];
  server.replies.push({ status: 400 });
  failureOf(await first.send(channelOf(fieldsOf({ to })), escalationOf()));
  assert.deepEqual(await first.send(channelOf(fieldsOf({ to })), escalationOf()), { ok: true });
  const waiting = failureOf(await second.send(channelOf(fieldsOf({ to: [...to, '+525500000002'] })), escalationOf()));
  assert.equal(waiting.concerns, 'recipient');
  assert.ok((waiting.retryAfterS ?? 0) > 100 && waiting.isFinal !== true);
  assert.deepEqual(
    model.calls.map((call) => call.to),
    ['+525500000001', '+525500000002'],
  );
});

test('a call is refused outside escalation steps, and blocks a rollback', async () => {
  const route = { id: 'first', rules: ['none'], channels: ['sms'] };
  const added = await addRoute(platform.stores, ADMIN, newRouteSchema.parse({ ...route, channels: ['call'] }));
  assert.match(refusalOf(added).detail, /move it to an escalation step/);
  await platform.addRoute(route);
  await assert.rejects(platform.changeRoute('first', { channels: ['sms', 'call'] }), /escalation step/);
  assert.match(refusalOf(await change('sms', { call: true })).detail, /the route first notifies this channel/);
  assert.match(refusalOf(await change('call', { health_notices: true })).detail, /calls/);
  assert.match(refusalOf(await change('call', { from: 'Telltale' })).detail, /phone number for calls/);
  const { blockers } = await planRollback(platform.stores.database, ROLLBACK_TARGETS[0]);
  assert.deepEqual(
    blockers.map(({ object }) => object),
    ['channel call, which calls'],
  );
  await platform.stores.database.query(`UPDATE routes SET definition = definition || '{"channels": ["call"]}'`);
  const { routing, delivery } = await new HealthMonitor(platform.stores).snapshot();
  assert.equal(delivery?.coveredMinutes(routing!.routes[0]!, []), 0n);
});

test('calls cannot be turned on while an older release runs', async () => {
  const older = JSON.stringify({ service: 'notifier', machine: 'a', version: '0.7.0' });
  await platform.stores.redis.zadd(redisKeys.processes, Date.now() + 60_000, older);
  const added = await addChannel(stores(), ADMIN, newChannelSchema.parse(fieldsOf({ name: 'Other' })));
  assert.equal(refusalOf(added).code, 'upgrade-unfinished');
  assert.equal(refusalOf(await change('sms', { call: true })).code, 'upgrade-unfinished');
  await platform.stores.redis.zrem(redisKeys.processes, older);
  valueOf(await change('sms', { call: true }));
  valueOf(await change('sms', { call: false }));
});

test('two notifiers make one call for several escalations', async () => {
  await platform.addRoute({ id: 'duty', channels: ['sms'], escalation: [{ after_s: 1, channels: ['call'] }] });
  await platform.startNotifier();
  await platform.startNotifier();
  await platform.tell('raised');
  await Promise.all(['dev-2', 'dev-3'].map((subject) => platform.append('raised', { subject })));
  await eventually(() => assert.equal(model.calls.length, 1));
  assert.match(model.calls[0]?.text ?? '', /There are 2 more alerts\./);
});
