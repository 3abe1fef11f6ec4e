import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { OutgoingMessage } from '../../../../services/notifier/messages/message.ts';
import { GooglePushModel } from '../../../support/channels/google-throttle.ts';
import { browser, formOf, PROVIDERS, startProvider, type Provider } from '../../../support/channels/providers.ts';
import {
  ALERT_ID,
  channelOf,
  failureOf,
  messageOf,
  contentOf,
  openTestSenders,
} from '../../../support/channels/senders.ts';
import { HookReceiver, jsonOf } from '../../../support/hook-receiver.ts';
import { seededUuid } from '../../../support/seeded.ts';

const senders = openTestSenders();
after(() => senders[Symbol.asyncDispose]());

async function open(provider: Provider, more: (origin: string) => object = () => ({})) {
  const server = await startProvider(provider);
  const channel = channelOf({ ...provider.channel(server.url), ...more(server.url) });
  const send = (fields: Partial<OutgoingMessage> = {}) => senders.send(channel, messageOf({ id: ALERT_ID, ...fields }));
  return Object.assign(server, { send });
}
const json = (status: number, body: object) => ({ status, body: JSON.stringify(body) });
const CANCELLED = { contents: [contentOf({ state: 'cancelled' }, { reason: 'cancelled' })] };

test('credentials in a webhook URL are sent as Basic authentication', async () => {
  for (const [userinfo, expected] of [
    ['ana:p%40ss', 'ana:p@ss'],
    [':tk_token', ':tk_token'],
  ] as const) {
    await using server = await open(PROVIDERS.standard, (origin) => ({ url: origin.replace('//', `//${userinfo}@`) }));
    assert.deepEqual(await server.send(), { ok: true });
    assert.equal(server.posts[0]?.headers.authorization, `Basic ${btoa(expected)}`);
  }
});

test('Retry-After is read as seconds, as a date and from the body', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  await using server = await open(PROVIDERS.discord);
  server.replies.push(
    { status: 429, headers: { 'retry-after': '7' } },
    { status: 429, headers: { 'retry-after': new Date(20_000).toUTCString() } },
    json(429, { retry_after: 1.2 }),
    json(429, { ok: false, parameters: { retry_after: 35 } }),
  );
  for (const seconds of [7, 20, 2, 35]) assert.equal(failureOf(await server.send()).retryAfterS, seconds);
});

test("Apprise's 204 means that nothing was sent", async () => {
  await using server = await open(PROVIDERS.apprise);
  server.replies.push({ status: 204 });
  assert.match(failureOf(await server.send()).failure, /no configuration/);
});

test('ntfy is quiet about an alert that is over, and spaces out reminders while the quota of ntfy.sh is unknown', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  // The test's resolver maps the name to the local server.
  await using server = await open(PROVIDERS.ntfy, (origin) =>
    PROVIDERS.ntfy.channel(origin.replace('127.0.0.1', 'ntfy.sh')),
  );
  for (let minute = 0; minute < 60; minute += 1) {
    await server.send({ purpose: 'reminder' });
    t.mock.timers.tick(60_000);
  }
  await server.send({ contents: [contentOf({ state: 'cleared' })] });
  assert.deepEqual(
    server.posts.map((post) => jsonOf(post)['priority']),
    [5, 5, 2],
  );
});

test('Telegram retries only the chat that failed, and reports one that blocked the bot', async () => {
  await using server = await open(PROVIDERS.telegram, () => ({ to: ['1', '2', '3'] }));
  const replies = new Map<unknown, ReturnType<typeof json>[]>([
    ['2', [json(502, {})]],
    ['3', [json(403, { ok: false, description: 'Forbidden: bot was blocked by the user' })]],
  ]);
  server.respond = (post) => replies.get(jsonOf(post)['chat_id'])?.shift() ?? json(200, { ok: true });
  const { concerns, addresses } = failureOf(await server.send());
  const second = failureOf(await server.send({ addresses }));
  assert.deepEqual(
    server.posts.slice(3).map((post) => jsonOf(post)['chat_id']),
    ['2'],
  );
  assert.deepEqual([concerns, second.isFinal], ['recipient', true]);
  assert.match(second.failure, /^recipient 3 of 3: .*bot was blocked/);
});

test('a Pushover emergency repeats until its alert ends; a 4xx is never repeated', async () => {
  await using server = await open(PROVIDERS.pushover);
  await server.send();
  await server.send(CANCELLED);
  assert.deepEqual(
    server.posts.map((post) => [post.path, formOf(post)['priority'], formOf(post)['tags']?.split(',')[0]]),
    [
      ['/1/messages.json', '2', ALERT_ID],
      [`/1/receipts/cancel_by_tag/${ALERT_ID}.json`, undefined, undefined],
      ['/1/messages.json', '-1', undefined],
    ],
  );
  server.replies.push(json(400, { status: 0, errors: ['application token is invalid'] }), { status: 500 });
  const [rejected, down] = [failureOf(await server.send()), failureOf(await server.send())];
  assert.match(rejected.failure, /application token is invalid/);
  assert.deepEqual([rejected.isFinal, rejected.concerns, down.retryAfterS], [true, 'channel', 5]);
});

test('a Pushover emergency also stops when its end comes in a summary', async () => {
  await using server = await open(PROVIDERS.pushover);
  const missed = contentOf({ id: 'other', state: 'cleared' }, { reason: 'missed' });
  await server.send({ purpose: 'summary', contents: [missed, ...CANCELLED.contents] });
  assert.deepEqual(
    server.posts.map(({ path }) => path),
    [`/1/receipts/cancel_by_tag/${ALERT_ID}.json`, '/1/messages.json'],
  );
});

test('PagerDuty has one incident for each alert, and a missed alert pages nobody', async () => {
  await using server = await open(PROVIDERS.pagerduty);
  await server.send();
  await server.send(CANCELLED);
  assert.deepEqual(await server.send({ contents: [contentOf({ state: 'cleared' }, { reason: 'missed' })] }), {
    ok: true,
  });
  assert.deepEqual(
    server.posts.map((post) => [jsonOf(post)['event_action'] ?? post.path, jsonOf(post)['dedup_key']]),
    [
      ['trigger', ALERT_ID],
      ['resolve', ALERT_ID],
      ['resolve', ALERT_ID],
      ['/v2/change/enqueue', undefined],
    ],
  );
});

test('Twilio keeps Spanish within GSM-7, and an opted-out number affects nobody else', async () => {
  await using server = await open(PROVIDERS.twilio, () => ({ to: ['+525511111111', '+525522222222'] }));
  server.replies.push(json(400, { code: 21_610, message: 'Attempt to send to unsubscribed recipient +525511111111' }));
  const sent = failureOf(await server.send({ contents: [contentOf({}, { text: 'Máximo: 3\u00a0m/s², señal' })] }));
  assert.deepEqual([sent.concerns, sent.isFinal, sent.addresses?.accepted.length], ['recipient', true, 1]);
  assert.doesNotMatch(sent.failure, /5511111111/);
  assert.match(server.posts.map(formOf)[1]?.['Body'] ?? '', /Maximo: 3 m\/s2, señal/);
});

test('an SMS warning expires when the shaking ends', async () => {
  await using server = await open(PROVIDERS.twilio);
  const warning = { place: undefined, wordLead: () => 'Now.', instruction: undefined, endsMs: Date.now() + 90_000 };
  await server.send({ contents: [contentOf({}, { short: { title: 'Earthquake!', text: 'Now.', warning } })] });
  const leftS = (warning.endsMs - Date.now()) / 1000;
  await server.send();
  const [short = 0, other] = server.posts.map((post) => Number(formOf(post)['ValidityPeriod']));
  assert.ok(short >= leftS && short <= 90, `${short} s`);
  assert.equal(other, 600);
});

test("one push subscription's failure is its own, until every service fails", async () => {
  await using server = await open(PROVIDERS.push);
  await using other = await new HookReceiver().start();
  const sendTo = (...urls: string[]) => server.send({ pushTargets: urls.map((url) => browser.target(url)) });
  assert.deepEqual(await sendTo(`${other.url}/fine`), { ok: true });
  server.replies.push(
    { status: 403 },
    { status: 429, headers: { 'retry-after': '3600' } },
    { status: 503 },
    { status: 503 },
  );
  for (const path of ['a', 'b', 'c'])
    assert.equal(failureOf(await sendTo(`${server.url}/${path}`)).concerns, 'recipient');

  const pushTargets = [`${server.url}/phone`, `${other.url}/laptop`].map((url) => browser.target(url));
  const { addresses } = failureOf(await server.send({ pushTargets }));
  other.replies.push({ status: 503 });
  assert.equal(failureOf(await sendTo(`${other.url}/fine`)).concerns, 'channel');
  assert.deepEqual(await server.send({ pushTargets, addresses }), { ok: true });
  assert.equal(other.posts.filter(({ path }) => path === '/laptop').length, 1);
});

test('a pushed cancellation replaces the alarm, under the same VAPID token', async () => {
  await using server = await open(PROVIDERS.push);
  const pushTargets = [browser.target(`${server.url}/phone`)];
  await server.send({ pushTargets, id: 'first' });
  await server.send({ pushTargets, id: 'second', ...CANCELLED });
  const topic = ALERT_ID.replaceAll('-', '');
  assert.deepEqual(
    server.posts.map((post) => [post.headers['topic'], browser.read(post).tag, browser.read(post).requireInteraction]),
    [
      [topic, ALERT_ID, true],
      [topic, ALERT_ID, false],
    ],
  );
  assert.equal(new Set(server.posts.map(({ headers }) => headers.authorization)).size, 1);
});

test('after 50 alerts, Google delivers the next web push at once', async () => {
  const google = new GooglePushModel();
  await using server = await startProvider(PROVIDERS.push, google);
  const channel = channelOf(PROVIDERS.push.channel());
  // These senders resolve every name to loopback.
  const pushTargets = [browser.target(`http://fcm.googleapis.com:${server.port}/phone`)];
  const alerts = [...Array.from({ length: 50 }, () => seededUuid()), ALERT_ID];
  for (const id of alerts) await senders.send(channel, messageOf({ pushTargets, contents: [contentOf({ id })] }));
  assert.deepEqual(
    google.receivedBy('/phone').map((post) => browser.read(post).tag),
    alerts,
  );
});
