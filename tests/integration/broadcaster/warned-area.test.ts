import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { SignJWT } from 'jose';
import { activeAlertsSchema, type StreamPosition } from '../../../contracts/alerts/alert-stream.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { ShakingEstimate } from '../../../core/seismology/shaking.ts';
import { loadOrCreateSigningKeys, type TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { EPICENTRE, quorumOf } from '../../../testbed/alerts/quorums.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import type { AlertSubscriber } from '../../support/alert-subscriber.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { openEvents } from '../../support/event-reader.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';

/** 300 km north of the epicentre. */
const CITY = { lat: 19.38, lon: EPICENTRE.lon, radius_m: 1000 };
const MANY_ZONES = Array.from({ length: 3000 }, (_, index) => ({ zone: `village-${index}`, intensity: 5 }));

let folder: string;
let keys: TokenSigningKeys;
let server: TestRedis;
let log: TestAlertLog;
let broadcaster: RunningBroadcaster;
let start: StreamPosition;
let alertId: string;
let cityToken: string;
let live: Record<keyof ReturnType<typeof requests>, AlertSubscriber>;

async function sign(zones?: readonly string[]): Promise<string> {
  return await new SignJWT({ sub: 'app', aud: 'telltale-alerts', exp: Date.now() / 1000 + 600, zones })
    .setProtectedHeader({ alg: 'ES256', kid: keys.keyId })
    .sign(keys.privateKey);
}

interface Request {
  readonly zones?: readonly string[];
  readonly filter?: object;
}

const requests = () =>
  ({
    near: { filter: { near: CITY } },
    box: { filter: { bbox: [-99, 19.3, -98, 20] } },
    zone: { filter: { zones: ['city'] } },
    token: { zones: ['city'] },
    strongOnly: { filter: { near: CITY, min_intensity: 5 } },
    farToken: { zones: ['island'] },
    sensorToken: { zones: ['south'] },
  }) satisfies Record<string, Request>;

async function subscribe({ zones, filter = {} }: Request, resume?: StreamPosition): Promise<AlertSubscriber> {
  const subscriber = await broadcaster.open();
  if (zones !== undefined) subscriber.say({ type: 'authenticate', token: await sign(zones) });
  subscriber.say({ type: 'subscribe', filters: [filter], resume });
  await subscriber.told('live');
  return subscriber;
}

async function append(kind: Transition['kind'], shaking: ShakingEstimate | undefined): Promise<Transition> {
  const quorum = quorumOf('earthquake', '1-0');
  return (await log.append(kind, { ...quorum, evidence: { ...quorum.evidence!, shaking } }))!;
}

/** Returns once every live subscriber has received all that was appended. */
async function flush(): Promise<void> {
  // An unknown cursor makes the broadcaster catch up with Redis; a reply follows all that was sent before it.
  await subscribe({}, { epoch: 'other', cursor: '0-0' });
  for (const subscriber of Object.values(live)) {
    subscriber.say({ type: 'subscribe', filters: [] });
    await subscriber.told('error');
  }
}

const changesOf = ({ alerts }: AlertSubscriber) =>
  alerts.map(({ version, filter }) => `${version} ${filter ?? ''}`.trim());

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-warned-'));
  [keys, server] = await Promise.all([loadOrCreateSigningKeys(folder, false), startRedis()]);
  log = new TestAlertLog(server.url);
  await projectQuorums(log.redis);
  broadcaster = await startBroadcasterHere(server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'earthquakes',
    TELLTALE_BROADCASTER_JWKS_PATH: keys.jwksPath,
  });
  cityToken = await sign(['city']);
  const { epoch, cursor } = await (await subscribe({})).told('live');
  start = { epoch, cursor };
  const subscribers = Object.entries(requests()).map(async ([name, request]) => [name, await subscribe(request)]);
  live = Object.fromEntries(await Promise.all(subscribers)) as typeof live;

  const small = shakingOfMagnitude(EPICENTRE, 5);
  const large = shakingOfMagnitude(EPICENTRE, 7, small);
  alertId = (await append('raised', { ...small, warned_zones: [{ zone: 'south', intensity: 4.5 }] })).alert_id;
  await append('updated', { ...large, warned_zones: [...MANY_ZONES, { zone: 'city', intensity: 3.9 }] });
  // The estimate falls, and comes from a worker that has not loaded the zones yet.
  await append('updated', shakingOfMagnitude(EPICENTRE, 5.5, large));
  const action = { field: 'earthquake|1-0', alertId, name: 'rosa.m', note: 'Calling them' };
  await new AlertLog(log.redis).appendByOperator({ ...action, kind: 'updated' });
  await flush();
});
after(async () => {
  log[Symbol.dispose]();
  await broadcaster[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

test('a growing earthquake enters the filters that it will shake and stays, live and on resume', async () => {
  for (const name of ['near', 'box', 'zone', 'token'] as const) {
    assert.deepEqual(changesOf(live[name]), ['2 enter', '3', '4'], name);
    assert.deepEqual(changesOf(await subscribe(requests()[name], start)), ['2 enter', '3', '4'], name);
  }
  assert.deepEqual([changesOf(live.strongOnly), changesOf(live.farToken)], [[], []]);
  assert.deepEqual(changesOf(live.sensorToken), ['1', '2', '3', '4']);
});

test('a token whose zone is only warned gets the public view on every output, and no other warned zone', async () => {
  const headers = { authorization: `Bearer ${cityToken}` };
  const get = async (path: string) =>
    await (await fetch(`${broadcaster.httpUrl}/v1/alerts/${path}`, { headers })).text();
  const url = `${broadcaster.httpUrl}/alerts/stream?last_event_id=${start.epoch}/${start.cursor}`;
  using events = await openEvents(url, headers);
  await events.told('live');
  const documents = await Promise.all(['active', 'feed.atom', `${alertId}/cap`].map(get));
  for (const output of [live.token.frames.join(), JSON.stringify(events.events), ...documents]) {
    assert.match(output, /magnitude/);
    assert.doesNotMatch(output, DEVICE_DATA);
    assert.doesNotMatch(output, /rosa\.m|Calling|village|"1-0/);
  }
  assert.deepEqual(live.token.alerts.at(-1)?.evidence.shaking?.warned_zones, [{ zone: 'city', intensity: 3.9 }]);
  assert.match(live.sensorToken.frames.join(), /south-family/);
  assert.doesNotMatch(live.sensorToken.frames.join(), /village|city/);
});

test('thousands of warned zones do not make a message large', () => {
  for (const frame of live.near.frames) assert.ok(frame.length < 8000, `${frame.length} bytes`);
});

test('min_intensity works in a query, and a wrong value is explained', async () => {
  const get = async (value: string) =>
    await fetch(`${broadcaster.httpUrl}/v1/alerts/active?near=${CITY.lat},${CITY.lon},1000&min_intensity=${value}`);
  const count = async (value: string) => activeAlertsSchema.parse(await (await get(value)).json()).alerts.length;
  assert.deepEqual([await count('3.5'), await count('5')], [1, 0]);
  for (const value of ['IV', '', '2'])
    assert.match(await (await get(value)).text(), /min_intensity: must be .* from 3/);
});

test('an end that an older release wrote without shaking reaches everybody who was warned', async () => {
  await append('cancelled', undefined);
  for (const name of ['near', 'token'] as const) {
    await eventually(() => assert.equal(changesOf(live[name]).at(-1), '5'));
    assert.equal(live[name].alerts.at(-1)?.kind, 'cancelled');
  }
});
