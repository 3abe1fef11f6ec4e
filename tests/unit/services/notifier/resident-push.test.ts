import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import type { ResidentPushPayload } from '../../../../contracts/residents/push-payload.ts';
import { isKnownPushService } from '../../../../platform/sending/web/push-services.ts';
import { accumulateEvidence } from '../../../../core/alerts/warned-area.ts';
import { EMPTY_HISTORY } from '../../../../core/place-warning/history.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../../core/demo/demo-rules.ts';
import { PAGE_EXERCISE_RULE, PUBLIC_DRILL_RULE, type PublicPageMode } from '../../../../core/residents/audience.ts';
import { estimateShaking } from '../../../../core/seismology/estimate-shaking.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import { encryptWebPush } from '../../../../platform/sending/web/web-push-encryption.ts';
import { PreparedSecrets } from '../../../../services/notifier/residents/prepared-secrets.ts';
import { PushDispatcher, type PushSubscriber } from '../../../../services/notifier/residents/push-dispatcher.ts';
import { PushOutages } from '../../../../services/notifier/residents/push-outage.ts';
import { earthquakeFields } from '../../../../testbed/load/earthquake.ts';
import { PushKeys } from '../../../../testbed/load/push-keys.ts';
import { createTransition } from '../../../support/create-transition.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const ORIGIN_MS = 1_795_250_000_000;

/** A subscriber this far north of the epicentre. */
const at = (km: number, more: Partial<PushSubscriber> = {}): PushSubscriber => ({
  id: `${km} km`,
  position: { lat: km / 111.2, lon: 0 },
  place: 'Centro',
  min_intensity: 3,
  language: 'en',
  drills: true,
  service: 'a',
  subscription: { endpoint: '', keys: { p256dh: '', auth: '' } },
  ...more,
});

class Town {
  nowMs = ORIGIN_MS + 10_000;
  mode: PublicPageMode = 'on';
  respond: (id: string) => Sent | Promise<Sent> = () => ({ ok: true });
  readonly pushes: (ResidentPushPayload & { id: string; ttlS: number })[] = [];
  instructions = '';
  readonly ledger = { pushLevels: {} as Record<string, string>, pushClosings: {} as Record<string, string> };
  #evidence: Transition['evidence'] | undefined;
  readonly #subscribers: readonly PushSubscriber[];
  readonly dispatcher = new PushDispatcher({
    now: () => this.nowMs,
    onLevel: (hash, _alert, id, level) => (this.ledger[hash][id] = String(level)),
    send: async ({ id }, { payload, ttlS }) => {
      this.pushes.push({ ...(payload as ResidentPushPayload), id, ttlS });
      return await this.respond(id);
    },
  });

  constructor(...subscribers: PushSubscriber[]) {
    this.#subscribers = subscribers;
  }

  receive(kind: Transition['kind'], magnitude: number, more: Partial<Transition> = {}): this {
    const transition = createTransition(kind, { rule: '', alert: 1, version: 1, atUs: this.nowMs * 1000 });
    const next = { ...transition, ...earthquakeFields({ lat: 0, lon: 0 }, magnitude, ORIGIN_MS), ...more };
    this.#evidence = accumulateEvidence(next, this.#evidence, this.nowMs * 1000);
    this.dispatcher.receive({ ...next, decided_us: this.nowMs * 1000, evidence: this.#evidence });
    return this;
  }

  /** Raises another alert, without a source, for shaking that was measured at the epicentre. */
  receiveSecond(intensity: number): this {
    const position = { lat: 0, lon: 0 };
    const atUs = this.nowMs * 1000;
    const evidence = { rule_version: 1, readings: [], shaking: shakingOfSites([position], intensity) };
    this.dispatcher.receive({
      ...createTransition('raised', { rule: '', alert: 2, version: 1, atUs }),
      ...earthquakeFields(position, 5, this.nowMs),
      alert_id: 'second',
      decided_us: atUs,
      evidence: accumulateEvidence({ evidence, position }, undefined, atUs),
    });
    return this;
  }

  takeOver({ pushes, ledger }: Town): this {
    for (const hash of ['pushLevels', 'pushClosings'] as const)
      this.dispatcher.restore(hash, pushes[0]?.tag ?? '', ledger[hash]);
    return this;
  }

  /** Returns who is sent a push, in order. */
  async after(ms = 0): Promise<string[]> {
    this.nowMs += ms;
    const before = this.pushes.length;
    this.dispatcher.plan(this, this.#subscribers);
    for (let turn = 0; turn < 40; turn += 1) await nextTurn();
    return this.pushes.slice(before).map(({ id }) => id);
  }
}

test('those who can still be reached go first, and each push is worded for its place and expires with it', async () => {
  const town = new Town(at(25), at(140), at(2000), at(5), at(70), at(100, { min_intensity: 9 }));
  assert.deepEqual(await town.receive('raised', 7).after(), ['70 km', '140 km', '5 km', '25 km']);
  assert.match(town.pushes[0]?.body ?? '', /in Centro in 10 s/);
  assert.match(town.pushes[2]?.body ?? '', /Stay covered/);
  assert.match(town.pushes[3]?.body ?? '', /now/);
  for (const { ttlS, warning } of town.pushes) assert.equal(ttlS, Math.floor((warning.endsMs - town.nowMs) / 1000));
  assert.deepEqual(await town.after(1000), []);
});

test('a growing earthquake warns the newly reached before it updates the others, and never reassures', async () => {
  const town = new Town(at(50), at(250));
  assert.deepEqual(await town.receive('raised', 5.5).after(), ['50 km']);
  assert.deepEqual(await town.receive('updated', 7.2).after(), ['250 km', '50 km']);
  assert.deepEqual(await town.receive('updated', 7.2).after(), []);
  assert.deepEqual(await town.receive('updated', 5.5).after(), []);
  assert.match(town.pushes.at(-1)?.title ?? '', /^Update/);
});

test('an earthquake without an estimate warns everybody within 100 km, and still updates after a minute', async () => {
  const town = new Town(at(20), at(90, { min_intensity: 4 }), at(95), at(110));
  const evidence = { rule_version: 1, readings: [], warning_history: EMPTY_HISTORY };
  assert.deepEqual(await town.receive('raised', 0, { evidence }).after(), ['20 km', '95 km']);
  assert.deepEqual([town.pushes[0]?.body, town.pushes[0]?.warning.loudness], ['Shaking possible in Centro.', 'aware']);
  await town.after(70_000);
  const measured = [0, 0.01].map((lon) => ({ position: { lat: 0, lon }, intensity: 6 }));
  const shaking = estimateShaking({ source: undefined, measured, sWaveMS: 3500 }, undefined);
  assert.deepEqual(await town.receive('updated', 0, { evidence: { ...evidence, shaking } }).after(), ['20 km']);
});

test('a cleared earthquake runs to its end, and only those who were warned get one quiet closing, last', async () => {
  const subscribers = [at(50), at(300), at(2000)];
  const town = Object.assign(new Town(...subscribers), { instructions: `Go to the square.${'\u0001€'.repeat(490)}` });
  await town.receive('raised', 5.5).after();
  assert.deepEqual(await town.receive('cleared', 7).after(105_000), ['300 km', '50 km']);
  const { warning, instructions, sentMs, ttlS, title } = town.pushes.at(-1) ?? assert.fail();
  assert.deepEqual([title, warning.loudness], ['There was an earthquake', 'silent']);
  assert.ok(warning.endsMs < sentMs && ttlS > 500, `TTL ${ttlS} s`);
  assert.match(instructions ?? '', /^Go to the square/);
  assert.ok(Buffer.byteLength(JSON.stringify(town.pushes.at(-1))) < 2700);

  const next = new Town(...subscribers).receive('raised', 5.5).receive('cleared', 7).takeOver(town);
  next.mode = 'off';
  assert.deepEqual([await next.after(300_000), await next.after(1000)], [['300 km'], []]);
});

test("a second alert during the shaking gives its order, and shares the first one's closing unless it is stronger", async () => {
  const shared = [['/public/earthquakes/second']];
  const separate = [undefined, undefined];
  for (const [afterS, intensity, closes] of [
    [40, 5.5, shared],
    [40, 4.5, shared],
    [40, 9.5, separate],
    [90, 5.5, separate],
  ] as const) {
    const town = new Town(at(20));
    await town.receive('raised', 7).after();
    await town.after(afterS * 1000);
    await town.receiveSecond(intensity).after();
    assert.match(town.pushes.at(-1)?.title ?? '', /Drop, cover/);
    for (let step = 0; step < 4; step += 1) await town.after(45_000);
    const closings = town.pushes.filter(({ warning }) => warning.announce === 'closing');
    assert.deepEqual(
      closings.map((push) => push.closes),
      closes,
      `intensity ${intensity} after ${afterS} s`,
    );
    assert.ok(closings.some(({ tag }) => tag !== 'second'));
  }
});

test('a closing gives the official magnitude once that is known', async () => {
  const town = new Town(at(50));
  await town.receive('raised', 6).after();
  town.dispatcher.listings = new Map([[town.pushes[0]!.tag, { magnitude: 6.4, region: 'Gulf of Guinea' }]]);
  await town.after(100_000);
  assert.match(town.pushes[1]?.body ?? '', / Official: M6\.4, Gulf of Guinea\. /);
});

test('a main shock reopens a closed warning, which is then closed again', async () => {
  const town = new Town(at(50));
  await town.receive('raised', 5).after();
  await town.after(60_000);
  await town.receive('updated', 8).after();
  await town.after(300_000);
  const announced = town.pushes.map(({ warning }) => warning.announce);
  assert.deepEqual(announced, ['first', 'closing', 'stronger', 'closing']);
});

test('the farthest closing of the largest earthquake is still delivered', async () => {
  const town = new Town(at(1400));
  await town.receive('raised', 9.5).after();
  assert.deepEqual(await town.after(25 * 60_000), ['1400 km']);
});

test('a drill says that there is no earthquake, and ends with a closing unless an earthquake ended it', async () => {
  const drill = { status: 'Exercise', rule: PUBLIC_DRILL_RULE } as const;
  const titles = async (kind: Transition['kind'], actor: string) => {
    const town = new Town(at(30));
    await town.receive('raised', 7, drill).after();
    // The end is published by a clock that is ahead.
    await town.receive(kind, 7, { ...drill, actor }).after(-500);
    return town.pushes.map(({ title }) => title);
  };
  const both = ['DRILL: No earthquake. Drop, cover and hold on', 'DRILL: Over. No earthquake'];
  assert.deepEqual(await titles('cleared', 'detection'), both);
  assert.deepEqual(await titles('cancelled', 'operator:olga'), both);
  assert.deepEqual(await titles('cancelled', 'detection'), both.slice(0, 1));
});

test('a cancellation goes to those who were or may have been warned', async () => {
  const town = new Town(at(50), at(60), at(70), at(2000));
  town.respond = (id) =>
    id === '50 km' ? { ok: true } : sendFailure('', 'channel', { mayHaveArrived: id === '60 km' });
  await town.receive('raised', 7).after();
  town.respond = () => ({ ok: true });
  assert.deepEqual(await town.receive('cancelled', 7, { actor: 'operator:olga' }).after(1000), ['50 km', '60 km']);
  assert.match(town.pushes.at(-1)?.title ?? '', /cancelled/);
  assert.deepEqual(town.ledger, { pushLevels: { '50 km': '99', '60 km': '99' }, pushClosings: {} });
  assert.deepEqual(await town.after(1000), []);
});

test('only a false alarm takes a warning back', async () => {
  const evidence = { rule_version: 1, readings: [] };
  const told = async (cancellation: Partial<Transition>) => {
    const town = new Town(at(140));
    await town.receive('raised', 7).after();
    return await town.receive('cancelled', 7, cancellation).after(1000);
  };
  assert.deepEqual(await told({ evidence }), [], 'orphaned by a failover');
  assert.deepEqual(await told({ actor: 'operator:telltale' }), [], 'its rule was removed');
  assert.deepEqual(await told({ evidence: { ...evidence, fraction: 0.1 } }), ['140 km'], 'recounted');
});

test('drills reach those from VI who want them; exercises only the demo; an old earthquake nobody', async () => {
  const reached = (more: Partial<Transition>, mode: PublicPageMode, afterMs = 0) =>
    Object.assign(new Town(at(20), at(25, { drills: false }), at(150)), { mode })
      .receive('raised', 7, more)
      .after(afterMs);
  assert.deepEqual(await reached({ status: 'Exercise', rule: PUBLIC_DRILL_RULE }, 'on'), ['20 km']);
  assert.deepEqual(await reached({ status: 'Exercise', rule: DEMO_EARTHQUAKE_RULE }, 'on'), []);
  assert.deepEqual(await reached({ status: 'Exercise', rule: DEMO_EARTHQUAKE_RULE }, 'demo'), ['150 km', '20 km']);
  assert.deepEqual(await reached({ status: 'Exercise', rule: PAGE_EXERCISE_RULE }, 'on'), []);
  assert.deepEqual(await reached({}, 'off'), []);
  assert.deepEqual(await reached({}, 'on', 150_000), []);
});

test('a failed push is reworded and retried after its Retry-After, until the warning ends', async () => {
  const town = new Town(at(140), at(150));
  town.respond = (id) => sendFailure('', 'channel', id === '140 km' ? { retryAfterS: 5 } : { isFinal: true });
  assert.equal((await town.receive('raised', 7).after()).length, 2);
  assert.deepEqual(await town.after(4000), []);
  assert.deepEqual(await town.after(1000), ['140 km']);
  assert.match(town.pushes.at(-1)?.body ?? '', /in 25 s/);
  assert.deepEqual(await town.after(300_000), []);
});

test('a retry follows the latest estimate, although the warned area is the same', async () => {
  const town = new Town(at(140));
  town.respond = () => sendFailure('', 'channel');
  await town.receive('raised', 7).after();
  town.nowMs += 1000;
  await town.receive('updated', 7, earthquakeFields({ lat: 0, lon: 0 }, 7, ORIGIN_MS - 5000)).after(10_000);
  assert.match(town.pushes.at(-1)?.body ?? '', /in 14 s/);
});

test('a push service that hangs holds up no other', async () => {
  const town = new Town(...Array.from({ length: 300 }, (_, n) => at(50, { id: `${n}` })), at(200, { service: 'b' }));
  town.respond = () => new Promise(() => undefined);
  const sent = await town.receive('raised', 7).after();
  assert.ok(sent.includes('200 km') && sent.length < 300, `${sent.length} requests are open`);
  assert.equal(new Set([...sent, ...(await town.after(1000))]).size, town.pushes.length);
});

test('a notifier that takes over sends only what was not accepted', async () => {
  const [first, second] = [new Town(at(50), at(60)), new Town(at(50), at(60))];
  first.respond = (id) => (id === '50 km' ? { ok: true } : new Promise(() => undefined));
  await first.receive('raised', 7).after();
  assert.deepEqual(await second.receive('raised', 7).takeOver(first).after(), ['60 km']);
});

test('neighbours get what their own settings and history call for', async () => {
  const town = new Town(at(50, { id: 'a' }), at(50, { id: 'b', min_intensity: 9 }), at(50, { id: 'c' }));
  town.respond = (id) => (id === 'c' ? sendFailure('busy', 'channel') : { ok: true });
  assert.deepEqual(await town.receive('raised', 7).after(), ['a', 'c']);
  assert.deepEqual(await town.after(1000), ['c']);
});

/** Each subscriber's id starts with the letter of its service. */
function openOutages(counts: Record<string, number>) {
  const outages = new PushOutages(() => new Map(Object.entries(counts)));
  return (sent: Sent, ids: string, isTest = false) => {
    for (const id of ids.split(' ')) outages.record({ id, service: id.charAt(0) }, sent, 0, isTest);
    return Object.fromEntries([...outages.takeNews()].map(([service = 'all', failure]) => [service, failure]));
  };
}

test('an outage is reported only if nothing gets through', () => {
  const [push, failure] = [openOutages({ a: 50, b: 50 }), sendFailure('no route', 'channel')];
  assert.deepEqual(push(failure, 'a1 a1 b1'), {});
  assert.deepEqual(push(failure, 'b2'), { all: 'no route' });
  assert.deepEqual(push({ ok: true }, 'a2'), { all: null, a: null });
  assert.deepEqual(push(failure, 'a1 a3 a4'), {});
});

test('a service that refuses most of its subscribers is reported, even in tests or just after a delivery', () => {
  const [push, refusal] = [openOutages({ a: 7, b: 3 }), sendFailure('403', 'recipient', { isFinal: true })];
  assert.deepEqual([push(refusal, 'a1 a2 a3', true), push(refusal, 'a4', true)], [{}, { a: '403' }]);
  assert.deepEqual(push({ ok: true }, 'a5 b1'), { all: null, a: null, b: null });
  assert.deepEqual([push(refusal, 'a1 a2 a3'), push(refusal, 'a4')], [{}, { a: '403' }]);
  assert.deepEqual(push(refusal, 'b1 b2 b3'), { all: '403', b: '403' });
});

test('a refused push is not repeated, but stronger shaking is tried', async () => {
  const town = new Town(at(50));
  town.respond = () => sendFailure('403', 'recipient', { isFinal: true });
  assert.deepEqual([await town.receive('raised', 5.5).after(), await town.after(2000)], [['50 km'], []]);
  town.respond = () => ({ ok: true });
  assert.deepEqual([await town.receive('updated', 7.2).after(), await town.after(2000)], [['50 km'], []]);
});

test('a prepared secret is used once, and the browser can read what it encrypts', () => {
  const [secrets, browser] = [new PreparedSecrets(), new PushKeys()];
  const subscription = { endpoint: '', keys: browser.keys };
  secrets.want({ endpoint: '', keys: { p256dh: 'invalid', auth: '' } });
  secrets.want(subscription);
  const [first, second] = [1, 2].map(() => {
    assert.equal(secrets.prepare(2), false);
    const body = encryptWebPush(secrets.take(subscription) ?? assert.fail('none was prepared'), 'Sismo');
    assert.deepEqual([browser.decrypt(body), secrets.take(subscription)], ['Sismo', undefined]);
    return body;
  });
  assert.notDeepEqual(first?.subarray(21, 86), second?.subarray(21, 86), "the sender's key");
});

test('only HTTPS endpoints of known or added push services are accepted', () => {
  const isKnown = (url: string) => isKnownPushService(url, ['https://push.example.org']);
  const hosts = ['fcm.googleapis.com', 'updates.push.services.mozilla.com', 'web.push.apple.com', 'push.example.org'];
  for (const host of [...hosts, 'wns2-par02p.notify.windows.com']) {
    assert.ok(isKnown(`https://${host}/x`), host);
    const lookalikes = [`http://${host}`, `https://${host}:8443`, `https://${host}.example.net`, `https://a@${host}`];
    assert.deepEqual(lookalikes.filter(isKnown), []);
  }
});
