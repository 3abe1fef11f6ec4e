import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { fcmTopic, shakingAt } from '../../../../clients/js/src/index.ts';
import type { PublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import { pointAtBearing } from '../../../../core/geo/position.ts';
import { EMPTY_HISTORY, extendHistory } from '../../../../core/place-warning/history.ts';
import { PUBLIC_DRILL_RULE } from '../../../../core/residents/audience.ts';
import { estimateShaking } from '../../../../core/seismology/estimate-shaking.ts';
import { requestsField } from '../../../../services/notifier/channels/fcm/topic-limits.ts';
import type { AppMessage } from '../../../../services/notifier/messages/earthquake/details.ts';
import { fcmError, FcmModel, fcmProvider, keyFileOf, publicEarthquakeAt } from '../../../support/channels/fcm.ts';
import { startProvider } from '../../../support/channels/providers.ts';
import { channelOf, contentOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { compose, track } from '../../../support/composed-alert.ts';
import { eventually } from '../../../support/eventually.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const senders = openTestSenders();
after(() => senders[Symbol.asyncDispose]());

const EPICENTRE = { lat: 16.4, lon: -98.1 };
const FAR = pointAtBearing(EPICENTRE, 0, 200_000);
const FALSE_ALARM = { kind: 'cancelled', actor: 'operator:anonymous' } as const;
const quake = (magnitude: number, fields?: Partial<PublicEarthquakeView>) =>
  publicEarthquakeAt(EPICENTRE, magnitude, fields);

async function open(fields: object = {}) {
  const model = new FcmModel();
  const server = await startProvider(fcmProvider, model);
  const channel = channelOf({ ...fcmProvider.channel(server.url), ...fields });
  const send = (view?: PublicEarthquakeView, message: Partial<AppMessage> = {}) =>
    senders.send(channel, messageOf({ earthquake: view && { view, zones: null }, ...message }));
  return Object.assign(server, { id: channel.id, model, send, check: () => senders.check(channel) });
}

test('a phone gets each class once as an earthquake grows, and then its cancellation', async () => {
  await using fcm = await open();
  const texts = (...topic: Parameters<typeof fcmTopic>) =>
    fcm.model.receivedBy(fcmTopic(...topic)).map(({ notification }) => notification?.body.replace(/\d+ s/, 'N s'));
  for (const magnitude of [4.5, 4.5, 6.2, 5.8, 6.2]) assert.deepEqual(await fcm.send(quake(magnitude)), { ok: true });
  assert.equal(texts(EPICENTRE).length, 2);
  assert.deepEqual(texts(FAR), ['Weak shaking in N s.']);
  assert.deepEqual(texts(FAR, { language: 'es' }), ['Sacudida débil en N s.']);
  assert.deepEqual(texts(FAR, { minIntensity: 5 }), []);

  for (const _ of [1, 2]) await fcm.send(quake(4, FALSE_ALARM));
  assert.deepEqual(texts(FAR).slice(1), ['The warning was withdrawn.']);
  assert.deepEqual(texts(FAR, { minIntensity: 5 }), []);
  assert.equal(fcm.model.tokens, 1);
});

test('a later message reads as an update, and its arrival is never later, whichever cells share it', async () => {
  await using fcm = await open({ language: 'en' });
  const first = quake(6);
  const { shaking } = quake(6.7).evidence;
  for (const view of [first, { ...first, evidence: { ...first.evidence, shaking } }]) await fcm.send(view);
  const topics = new Set(fcm.model.messages.flatMap(({ condition }) => condition?.match(/quake[\w-]+/g) ?? []));
  const updated = [...topics].map((topic) => fcm.model.receivedBy(topic)).filter(({ length }) => length === 2);
  assert.ok(updated.length > 20, `${updated.length} topics were updated`);
  for (const [before, update] of updated) {
    assert.match(update?.notification?.title ?? '', /^Update/);
    assert.ok(Number(update?.data['arrives_ms']) <= Number(before?.data['arrives_ms']), update?.condition);
  }
});

test('only a channel that opts in sends warnings without a level, gentle ones, and closings after the shaking', async () => {
  await using plain = await open({ language: 'en', critical_alerts: true });
  await using graded = await open({ language: 'en', critical_alerts: true, graded_loudness: true });
  const [view, near] = [quake(6.2), fcmTopic(EPICENTRE)];
  const history = extendHistory(EMPTY_HISTORY, {}, EPICENTRE, view.at_us);
  const unlocated = track({ ...view, evidence: { rule_version: 1, readings: [], warning_history: history } });
  const { earthquake } = (await compose(unlocated, { configuration: { kind: 'fcm' } })).message;
  assert.equal(failureOf(await plain.send(undefined, { earthquake })).isFinal, true);
  await graded.send(undefined, { earthquake });
  for (const fcm of [plain, graded]) await fcm.send(view);
  const shown = ({ model }: typeof plain, topic: string) =>
    model
      .receivedBy(topic)
      .map(({ data, android, apns }) =>
        [
          data['state'],
          android.priority,
          android.notification?.channel_id,
          apns.payload.aps['interruption-level'],
        ].join(' '),
      );
  const [gentle, loud] = ['active HIGH earthquake-aware active', 'active HIGH earthquake critical'];
  const closing = 'ended NORMAL earthquake-silent passive';
  using clock = new ManualClock('Date.now', 'setTimeout');
  clock.advance(90_000);
  for (const fcm of [plain, graded]) await fcm.send({ ...view, kind: 'cleared' });
  assert.deepEqual([shown(graded, near), shown(graded, fcmTopic(FAR))], [[gentle, loud, closing], [gentle]]);
  clock.advance(90_000);
  await eventually(() => assert.deepEqual(shown(graded, fcmTopic(FAR)), [gentle, closing]));
  assert.deepEqual([shown(plain, near), shown(plain, fcmTopic(FAR))], [[loud], [loud]]);
});

test('a weak warning that follows its shaking gives no order, and is as loud as any without graded loudness', async () => {
  await using fcm = await open({ language: 'en' });
  const view = quake(3.5);
  const history = extendHistory(EMPTY_HISTORY, view.evidence, EPICENTRE, view.at_us + 25e6);
  await fcm.send({ ...view, evidence: { ...view.evidence, warning_history: history } });
  const [message] = fcm.model.receivedBy(fcmTopic(EPICENTRE));
  assert.deepEqual(
    [message?.notification?.title, message?.data['state'], message?.android.notification?.channel_id],
    ['Earthquake detected', 'active', 'earthquake'],
  );
});

test('only a false alarm takes a warning back', async () => {
  await using fcm = await open();
  const view = quake(4.5);
  await fcm.send(view);
  for (const [actor, state] of [
    ['detection', 'active'],
    ['operator:telltale', 'active'],
    ['operator:olga', 'cancelled'],
  ] as const) {
    const alert = track(view, { kind: 'cancelled', version: view.version + 1, actor });
    const { message } = await compose(alert, { configuration: { kind: 'fcm' }, reason: 'cancelled' });
    assert.deepEqual(await fcm.send(undefined, { earthquake: message.earthquake }), { ok: true });
    assert.equal(fcm.model.receivedBy(fcmTopic(EPICENTRE)).at(-1)?.data['state'], state, actor);
  }
});

test('a warning is urgent, expires with the shaking, and lets the app compute its own countdown', async () => {
  await using fcm = await open({ language: 'en', android_channel: 'alarm' });
  const view = quake(6.2);
  const measured = Array.from({ length: 16 }, (_, index) => ({
    position: pointAtBearing(EPICENTRE, index * 22, 40_000),
    intensity: 9,
  }));
  const shaking = estimateShaking(
    { source: { position: EPICENTRE, magnitude: 7 }, measured, sWaveMS: 3500 },
    undefined,
  );
  const evidence = {
    ...view.evidence,
    shaking: { ...shaking, warned_zones: [{ zone: 'private-zone', intensity: 5 }] },
  };
  assert.deepEqual(await fcm.send({ ...view, evidence }), { ok: true });
  const { data, android, apns } = fcm.model.receivedBy(fcmTopic(FAR))[0] ?? assert.fail('no warning');
  const [sent, actual] = [
    shakingAt({ evidence: JSON.parse(data['evidence'] ?? '') as never }, FAR),
    shakingAt({ evidence }, FAR),
  ];
  assert.deepEqual([sent?.intensity, sent?.arrivalUs], [actual?.intensity, actual?.arrivalUs]);
  const endsS = Number(data['ends_ms']) / 1000;
  assert.ok(Math.abs(Number(data['sent_ms']) / 1000 + parseInt(android.ttl) - endsS) <= 1.01, android.ttl);
  assert.ok(Math.abs(Number(apns.headers['apns-expiration']) - endsS) <= 1.01, 'APNs expiration');
  assert.deepEqual(
    [
      android.priority,
      android.notification?.channel_id,
      apns.headers['apns-priority'],
      apns.payload.aps['interruption-level'],
    ],
    ['HIGH', 'alarm', '10', 'time-sensitive'],
  );
  assert.doesNotMatch(JSON.stringify(fcm.model.messages), /private-zone|quake-es/);
});

test('only a real warning is a critical alert, and a drill is marked', async () => {
  await using fcm = await open({ critical_alerts: true });
  await fcm.send(quake(4.5));
  await fcm.send(quake(4.5, FALSE_ALARM));
  const drill = { alert_id: 'drill', rule: PUBLIC_DRILL_RULE, status: 'Exercise' } as const;
  await fcm.send(quake(6.2, drill));
  await fcm.send(quake(6.2, { ...drill, kind: 'cancelled', actor: 'operator:anonymous' }));
  assert.deepEqual(fcm.model.receivedBy(fcmTopic(FAR)), [], 'a drill reaches only its town');
  assert.deepEqual(
    fcm.model
      .receivedBy(fcmTopic(EPICENTRE))
      .map(({ notification, data, apns }) => [
        notification?.title.split(/[!.]/)[0],
        `${data['purpose']} ${data['state']}`,
        apns.payload.aps['interruption-level'],
      ]),
    [
      ['Earthquake', 'actual active', 'critical'],
      ['Earthquake warning cancelled', 'actual cancelled', 'time-sensitive'],
      ['DRILL: No earthquake', 'drill active', 'time-sensitive'],
      ['DRILL: Over', 'drill cancelled', 'time-sensitive'],
    ],
  );
});

test('residents get no test, replay, other alert or earthquake that has passed', async (t) => {
  await using fcm = await open();
  assert.deepEqual(await fcm.send(quake(6), { purpose: 'test' }), { ok: true });
  for (const view of [undefined, quake(6, { status: 'Exercise' })])
    assert.equal(failureOf(await fcm.send(view)).isFinal, true);
  const old = quake(6);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 600_000 });
  await fcm.send(old);
  assert.deepEqual(
    fcm.model.messages.map(({ topic }) => topic),
    ['quake-test'],
  );
});

test('the topic for other alerts gets no earthquake, and marks an exercise', async () => {
  await using fcm = await open({ alert_topic: 'staff' });
  assert.deepEqual(await fcm.send(quake(4.5)), { ok: true });
  assert.equal(failureOf(await fcm.send(quake(6, { status: 'Exercise' }))).isFinal, true);
  await fcm.send(undefined, { contents: [contentOf({ status: 'Exercise' })] });
  assert.deepEqual(
    fcm.model.receivedBy('staff').map(({ notification, data }) => [notification?.body, data['purpose']]),
    [['Exercise. This is not a real alert.', 'exercise']],
  );
});

test('an exhausted quota waits a minute, and the retry sends only the rest', async () => {
  await using fcm = await open();
  fcm.model.quota = 3;
  const { failure, retryAfterS, addresses } = failureOf(await fcm.send(quake(6.2)));
  assert.match(failure, /429: Quota exceeded$/);
  assert.deepEqual([retryAfterS, addresses?.accepted.length], [60, 1]);
  fcm.model.quota = Infinity;
  assert.deepEqual(await fcm.send(quake(6.2), { addresses }), { ok: true });
  const topics = fcm.model.messages.flatMap(({ topic, condition = topic }) => condition?.match(/quake[\w-]+/g) ?? []);
  assert.equal(new Set(topics).size, topics.length);
  assert.ok(topics.includes(fcmTopic(FAR)), 'the far topic is missing');
});

test('a busy topic waits a minute, and holds back neither other topics nor the next version', async () => {
  await using fcm = await open({ language: 'en' });
  using clock = new ManualClock('Date.now');
  const [first, busy] = [quake(6.2), fcmTopic(EPICENTRE)];
  const second = { ...first, version: 8, evidence: { ...first.evidence, shaking: quake(6.9).evidence.shaking } };
  const counts = () => [busy, fcmTopic(FAR)].map((topic) => fcm.model.receivedBy(topic).length);
  fcm.model.busyTopic = `'${busy}'`;
  const { concerns, retryAfterS } = failureOf(await fcm.send(first));
  assert.deepEqual([concerns, retryAfterS, counts()], ['recipient', undefined, [0, 1]]);
  fcm.model.busyTopic = undefined;
  assert.match(failureOf(await fcm.send(second)).failure, /^\d topics wait/);
  assert.deepEqual(counts(), [0, 2]);
  clock.advance(60_000);
  assert.deepEqual([await fcm.send(second), counts()], [{ ok: true }, [1, 2]]);
});

test('each version gets half of what the others leave of 1,000 requests in 10 s, and a retry sends the rest', async () => {
  await using fcm = await open({ language: 'en' });
  using clock = new ManualClock('Date.now');
  const [first, second] = [quake(5.5), quake(6, { version: 8 })];
  await senders.topicLedger.write(fcm.id, first.alert_id, new Map([[requestsField(6, Date.now()), 984]]));
  const attempt = async (view: PublicEarthquakeView) => {
    const { failure, addresses } = failureOf(await fcm.send(view));
    assert.match(failure, /topics wait/);
    return [fcm.model.messages.length, addresses?.accepted.length];
  };
  // `accepted` tells the dispatcher that the warning has arrived, and that a false alarm must follow it.
  assert.deepEqual(await attempt(first), [8, 1]);
  assert.deepEqual(await attempt(first), [8, 0]);
  assert.deepEqual(await attempt(second), [12, 1]);
  assert.equal(fcm.model.receivedBy(fcmTopic(EPICENTRE)).length, 2);
  clock.advance(10_000);
  assert.deepEqual(await fcm.send(second), { ok: true });
  assert.ok(fcm.model.messages.length > 12, 'the rest is missing');
  await senders.topicLedger.write(fcm.id, first.alert_id, new Map([[requestsField(6, Date.now()), 1000]]));
  assert.deepEqual(await fcm.send(quake(6, { ...FALSE_ALARM, version: 9 })), { ok: true });
  assert.equal(fcm.model.receivedBy(fcmTopic(EPICENTRE)).at(-1)?.data['state'], 'cancelled');
});

test('only a channel that opts in sends Android nothing but data, and adds the time of day', async () => {
  using _clock = new ManualClock('Date.now');
  const receive = async (fields: object) => {
    await using fcm = await open({ language: 'en', ...fields });
    await fcm.send(quake(6.2), { timeZone: 'Etc/GMT+6' });
    return fcm.model.receivedBy(fcmTopic(FAR))[0] ?? assert.fail('no warning');
  };
  const [plain, dataOnly] = [await receive({}), await receive({ data_only: true })];
  const text = plain.notification;
  assert.deepEqual([plain.apns.payload.aps.alert, plain.data['title']], [undefined, undefined]);
  assert.deepEqual(
    [dataOnly.notification, dataOnly.android.notification, dataOnly.android.priority, dataOnly.apns.payload.aps.alert],
    [undefined, undefined, 'HIGH', text],
  );
  assert.deepEqual(dataOnly.data, { ...plain.data, ...text, android_channel: 'earthquake' });
  const time = new Date(Number(plain.data['arrives_ms']) - 6 * 3_600_000).toISOString().slice(11, 19);
  assert.equal((await receive({ clock_time: true })).notification?.body, `${text?.body} Expected at ${time} GMT-6.`);
});

test('one notification follows the alerts that Android did not show, as soon as the allowance permits', async () => {
  await using fcm = await open();
  const waitsMs = [60_000, 60_000, 1000];
  await using rationed = openTestSenders({}, undefined, {
    alertAllowance: () => Promise.resolve(waitsMs.shift() ?? 0),
  });
  const channel = channelOf({ ...fcmProvider.channel(fcm.url), alert_topic: 'staff' });
  using clock = new ManualClock('setTimeout');
  for (const id of ['first', 'second']) await rationed.send(channel, messageOf({ contents: [contentOf({ id })] }));
  clock.advance(60_000);
  await eventually(() => assert.deepEqual(waitsMs, []));
  assert.equal(fcm.model.messages.length, 2);
  clock.advance(1000);
  await eventually(() =>
    assert.deepEqual(
      fcm.model.messages.map(({ notification, android, data }) => [
        notification?.title,
        android.priority,
        data['alert_id'],
      ]),
      [
        [undefined, 'NORMAL', 'first'],
        [undefined, 'NORMAL', 'second'],
        ['More alerts', 'HIGH', 'second'],
      ],
    ),
  );
});

test('errors are retried as Google documents, and a rejected token is renewed', async () => {
  await using fcm = await open();
  const sendTest = () => fcm.send(undefined, { purpose: 'test' });
  assert.deepEqual([await fcm.check(), await fcm.check()], [{ ok: true }, { ok: true }]);
  assert.equal(fcm.model.tokens, 1);
  for (const [reply, expected] of [
    [fcmError(400, 'Invalid argument'), [true, undefined]],
    [fcmError(403, 'Permission denied'), [true, undefined]],
    [fcmError(500, 'Internal'), [undefined, 10]],
    [fcmError(503, 'Unavailable', { 'retry-after': '30' }), [undefined, 30]],
    [fcmError(429, 'Quota', { 'retry-after': '5' }), [undefined, 5]],
  ] as const) {
    fcm.replies.push(reply);
    const { isFinal, retryAfterS } = failureOf(await sendTest());
    assert.deepEqual([isFinal, retryAfterS], expected, reply.body);
  }
  fcm.model.tokens += 1;
  assert.deepEqual(await sendTest(), { ok: true });
});

test('a revoked, damaged or wrong key file is explained', async () => {
  await using fcm = await open();
  fcm.replies.push({ status: 400, body: '{"error":"invalid_grant","error_description":"Invalid JWT Signature."}' });
  assert.match(failureOf(await fcm.check()).failure, /400: Invalid JWT Signature/);
  const withKey = (key: unknown) => channelOf({ kind: 'fcm', service_account: key, api_url: fcm.url });
  const refused = channelOf({ kind: 'fcm', service_account: keyFileOf(fcm.url), api_url: 'http://127.0.0.2' });
  assert.match(failureOf(await senders.check(refused)).failure, /private network/, 'signing in is not enough');
  const damaged = {
    ...keyFileOf(fcm.url),
    private_key: '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n',
  };
  assert.match(failureOf(await senders.check(withKey(damaged))).failure, /private key is damaged/);
  assert.throws(() => withKey('{"type":'), /must be the whole JSON key file/);
  assert.throws(() => withKey({ ...damaged, client_email: undefined }), /its client_email is missing/);
});
