import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { SignJWT } from 'jose';
import { WebSocket } from 'ws';
import { AlertClient, type AlertClientOptions } from '../../../clients/js/src/index.ts';
import type { StreamPosition } from '../../../contracts/alerts/alert-stream.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { loadOrCreateSigningKeys, type TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { EPICENTRE, quorumOf, SOUTH } from '../../../testbed/alerts/quorums.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { openSubscriber, type AlertSubscriber } from '../../support/alert-subscriber.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { openEvents } from '../../support/event-reader.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';

const ALL_RULES = ['warm', 'flood', 'gunshot', 'earthquake', 'earthquake'];

let folder: string;
let keys: TokenSigningKeys;
let server: TestRedis;
let log: TestAlertLog;
let broadcaster: RunningBroadcaster;
let start: StreamPosition;
const transitions: Transition[] = [];

const startBroadcaster = async () =>
  await startBroadcasterHere(server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'earthquakes',
    TELLTALE_BROADCASTER_JWKS_PATH: keys.jwksPath,
  });

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-views-'));
  keys = await loadOrCreateSigningKeys(folder, false);
  server = await startRedis();
  log = new TestAlertLog(server.url);
  await projectQuorums(log.redis);
  broadcaster = await startBroadcaster();
  const { epoch, cursor } = await (await subscribe()).told('live');
  start = { epoch, cursor };
  const warm = { rule: 'warm', subject: 'south-family', status: 'Actual' as const, position: SOUTH, zones: ['south'] };
  for (const alert of [warm, quorumOf('flood', '1-0'), quorumOf('gunshot', '2-0'), quorumOf('earthquake', '3-0')]) {
    transitions.push((await log.append('raised', alert))!);
  }
  const action = { field: 'earthquake|3-0', alertId: transitions[3]!.alert_id, name: 'rosa.m', note: 'Calling them' };
  transitions.push((await new AlertLog(log.redis).appendByOperator({ ...action, kind: 'updated' }))!);
  const all = await subscribe({ token: await sign(), resume: start });
  await eventually(() => assert.deepEqual(rulesOf(all), ALL_RULES));
});
after(async () => {
  log[Symbol.dispose]();
  await broadcaster[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function sign(claims: Readonly<Record<string, unknown>> = {}): Promise<string> {
  return await new SignJWT({ sub: 'app', aud: 'telltale-alerts', exp: Date.now() / 1000 + 600, ...claims })
    .setProtectedHeader({ alg: 'ES256', kid: keys.keyId })
    .sign(keys.privateKey);
}

interface Request {
  readonly token?: string | undefined;
  readonly filter?: object;
  readonly resume?: StreamPosition;
}

async function subscribe({ token, filter = {}, resume }: Request = {}, at = broadcaster): Promise<AlertSubscriber> {
  const subscriber = await at.open();
  if (token !== undefined) subscriber.say({ type: 'authenticate', token });
  subscriber.say({ type: 'subscribe', filters: [filter], resume });
  await subscriber.told('live');
  return subscriber;
}

const rulesOf = ({ alerts }: AlertSubscriber): readonly string[] => alerts.map(({ rule }) => rule);

/** The text of each output: WebSocket, SSE, active list, feed and CAP. */
async function readOutputs(token?: string, at = broadcaster): Promise<readonly string[]> {
  const headers = { ...(token !== undefined && { authorization: `Bearer ${token}` }) };
  const get = async (path: string) => await (await fetch(`${at.httpUrl}/v1/alerts/${path}`, { headers })).text();
  using events = await openEvents(`${at.httpUrl}/alerts/stream?last_event_id=${start.epoch}/${start.cursor}`, headers);
  await events.told('live');
  const { frames } = await subscribe({ token, resume: start }, at);
  const caps = await Promise.all(transitions.map(({ alert_id: id }) => get(`${id}/cap`)));
  return [frames.join(), JSON.stringify(events.events), await get('active'), await get('feed.atom'), caps.join()];
}

test('anonymous clients get only earthquakes, without devices or people, on every output and after a restart', async () => {
  await using restarted = await startBroadcaster();
  for (const output of [...(await readOutputs()), ...(await readOutputs(undefined, restarted))]) {
    assert.match(output, /Earthquake/);
    assert.doesNotMatch(output, DEVICE_DATA);
    assert.doesNotMatch(output, /Flood|Gunshot|rosa\.m|Calling/);
  }
});

test('an unlimited token gets every transition unchanged', async () => {
  const { alerts } = await subscribe({ token: await sign(), resume: start });
  const received = alerts.map(({ type: _type, epoch: _epoch, cursor: _cursor, ...transition }) => transition);
  assert.deepEqual(received, JSON.parse(JSON.stringify(transitions)));
});

test('a zone-limited token gets the readings of its own devices and nothing about the others', async () => {
  for (const [zone, own, foreign] of [
    ['north', /north-family.*1\.234567/, /south-family|south_x|4\.567891|16\.71234|16\.71, /],
    ['south', /16\.712345.*south-family/, /north-family|north_x|1\.234567/],
  ] as const) {
    const outputs = await readOutputs(await sign({ zones: [zone] }));
    assert.match(outputs[0]!, own);
    for (const output of outputs) {
      assert.match(output, /Earthquake/);
      assert.doesNotMatch(output, foreign);
    }
  }
});

test('with a circle, a token for other zones or none gets the same earthquakes as an anonymous client', async () => {
  const read = async (token?: string, filter: object = { near: { ...EPICENTRE, radius_m: 50_000 } }) => {
    const { frames } = await subscribe({ token, filter, resume: start });
    const url = `${broadcaster.httpUrl}/v1/alerts/active?filters=${encodeURIComponent(JSON.stringify([filter]))}`;
    const reply = await fetch(url, { headers: token === undefined ? {} : { authorization: `Bearer ${token}` } });
    return { frames, active: ((await reply.json()) as { alerts: unknown[] }).alerts };
  };
  const anonymous = await read();
  assert.deepEqual([anonymous.frames.length, anonymous.active.length], [2, 1]);
  for (const zones of [['far'], []]) {
    const token = await sign({ zones });
    assert.deepEqual(await read(token), anonymous);
    assert.deepEqual(await read(token, {}), { frames: [], active: [] }, 'without an area, only its own zones');
  }
});

test('the client sends an optional token, and still gets public alerts if the token is unavailable or not needed', async () => {
  await using keyless = await startBroadcasterHere(server.url);
  const signed = await sign();
  const token = (): string => signed;
  const cases: readonly [AlertClientOptions, readonly string[], readonly string[]][] = [
    [{ url: broadcaster.url }, ['earthquake', 'earthquake'], ['public-view']],
    [{ url: broadcaster.url, filters: [{ kinds: ['quorum'] }] }, ['earthquake', 'earthquake'], []],
    [{ url: broadcaster.url, token }, ALL_RULES, []],
    [{ url: `${broadcaster.url}?auth=required`, token }, ALL_RULES, []],
    [
      { url: broadcaster.url, token: () => Promise.reject(new Error('down')) },
      ['earthquake', 'earthquake'],
      ['no-token'],
    ],
    [{ url: keyless.url, token }, ALL_RULES, []],
  ];
  for (const [options, rules, problems] of cases) {
    const client = new AlertClient({ ...options, resume: start, WebSocket });
    const seen = { rules: [] as string[], problems: new Set<string>() };
    client.on('alert', ({ rule }) => seen.rules.push(rule));
    client.on('problem', ({ code }) => seen.problems.add(code));
    client.on('gap', () => seen.problems.add('gap'));
    try {
      await eventually(() => assert.equal(client.state, 'live'));
      assert.deepEqual(seen, { rules, problems: new Set(problems) });
      if (problems.length === 0) assert.equal((await client.active()).alerts.length, new Set(rules).size);
    } finally {
      client.close();
    }
  }
});

test('filters match the position that the client sees, so they cannot locate a device', async () => {
  for (const [rule, token, exact, shown] of [
    ['earthquake', undefined, EPICENTRE, { lat: 16.68, lon: -98.4 }],
    ['flood', await sign({ zones: ['north'] }), SOUTH, { lat: 16.7, lon: -98.5 }],
  ] as const) {
    const probing = await subscribe({ token, filter: { near: { ...exact, radius_m: 50 } }, resume: start });
    const matching = await subscribe({ token, filter: { near: { ...shown, radius_m: 50 } } });
    await log.append('raised', quorumOf(rule, '4-0'));
    await eventually(() => assert.deepEqual(matching.alerts[0]?.position, shown));
    // The reply comes after any alert that was sent to this socket.
    probing.say({ type: 'unknown' });
    await probing.told('error');
    assert.deepEqual(probing.frames, []);
  }
  const reply = await fetch(`${broadcaster.httpUrl}/v1/alerts/active?near=${EPICENTRE.lat},${EPICENTRE.lon},50`);
  assert.match(await reply.text(), /"alerts":\[\]/);
});

test('the public gets a cancellation that has no origin, even after the rule has changed', async () => {
  const subscriber = await subscribe();
  await log.redis.hset(
    redisKeys.rules,
    'earthquake',
    (await log.redis.hget(redisKeys.rules, 'flood'))!.replace('flood', 'earthquake'),
  );
  const orphan = { position: null, zones: [], evidence: { rule_version: 1, readings: [] } };
  await log.append('cancelled', { ...quorumOf('earthquake', '3-0'), ...orphan });
  await eventually(() => assert.equal(subscriber.alerts[0]?.kind, 'cancelled'));
});

test('a missing, invalid or expired token ends the connection instead of downgrading it silently', async () => {
  using strict = await openSubscriber(`${broadcaster.url}?auth=required`);
  assert.equal((await strict.told('hello')).token_required, true);
  strict.say({ type: 'subscribe' });
  const [invalid, expiring] = [await subscribe(), await subscribe()];
  invalid.say({ type: 'authenticate', token: 'nonsense' });
  // Tokens are accepted for 5 s after they expire.
  expiring.say({ type: 'authenticate', token: await sign({ exp: Date.now() / 1000 - 4 }) });
  assert.deepEqual(await Promise.all([strict.closed, invalid.closed, expiring.closed]), [1008, 1008, 1008]);
  const reply = await fetch(`${broadcaster.httpUrl}/v1/alerts/active`, {
    headers: { authorization: 'Bearer nonsense' },
  });
  assert.equal(reply.status, 401);
});
