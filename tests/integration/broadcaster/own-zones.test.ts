import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, beforeEach, test } from 'node:test';
import { SignJWT } from 'jose';
import { loadOrCreateSigningKeys, type TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { BEARER_SUBPROTOCOL_PREFIX, ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { ALL, type AlertSubscriber } from '../../support/alert-subscriber.ts';
import { runTelltale } from '../../support/command-line.ts';
import { openEvents } from '../../support/event-reader.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';

/** Connections of one, unless configured. */
const MOST_OF_ACCOUNT = 20;

let folder: string;
let keys: TokenSigningKeys;
let server: TestRedis;
/** Asks for tokens. */
let closed: RunningBroadcaster;
/** Does not, and looks at them. */
let open: RunningBroadcaster;
let log: TestAlertLog;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-zones-'));
  keys = await loadOrCreateSigningKeys(folder, false);
  server = await startRedis();
  const settings = { TELLTALE_BROADCASTER_JWKS_PATH: keys.jwksPath };
  closed = await startBroadcasterHere(server.url, settings);
  open = await startBroadcasterHere(server.url, { ...settings, TELLTALE_BROADCASTER_PUBLIC: 'true' });
  log = new TestAlertLog(server.url);
});
after(async () => {
  log[Symbol.dispose]();
  await open[Symbol.asyncDispose]();
  await closed[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

let round = 0;
beforeEach(() => (round += 1));

/** As an operator gets one. */
async function tokenOf(...zones: readonly string[]): Promise<string> {
  const args = ['token', '--dir', folder, ...zones.flatMap((zone) => ['--zone', zone])];
  const { code, stdout, stderr } = await runTelltale(args, {});
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

async function sign(claims: Readonly<Record<string, unknown>>): Promise<string> {
  const exp = Math.floor(Date.now() / 1000) + 60;
  return await new SignJWT({ sub: 'app', aud: 'telltale-alerts', exp, ...claims })
    .setProtectedHeader({ alg: 'ES256', kid: keys.keyId })
    .sign(keys.privateKey);
}

async function live(
  at: RunningBroadcaster,
  token?: string,
  filters: readonly unknown[] = ALL,
): Promise<AlertSubscriber> {
  const bearer = token === undefined ? [] : [`${BEARER_SUBPROTOCOL_PREFIX}${token}`];
  const subscriber = await at.open([ALERT_STREAM_SUBPROTOCOL, ...bearer]);
  subscriber.say({ type: 'subscribe', filters });
  await subscriber.told('live');
  return subscriber;
}

const subjectsOf = ({ alerts }: AlertSubscriber): readonly string[] => alerts.map(({ subject }) => subject);

/** One alert in each of these places, named by its zones. */
async function raiseEverywhere(): Promise<Readonly<Record<'a' | 'b' | 'ab' | 'nowhere', Transition>>> {
  const raise = async (name: string, zones: string[]): Promise<Transition> => {
    const raised = await log.append('raised', { subject: `${name}-${round}`, status: 'Actual', zones });
    assert.ok(raised);
    return raised;
  };
  return {
    a: await raise('a', ['a']),
    b: await raise('b', ['b']),
    ab: await raise('ab', ['a', 'b']),
    nowhere: await raise('nowhere', []),
  };
}

const named = (...names: readonly string[]): string[] => names.map((name) => `${name}-${round}`);

/** What the routes over HTTP have of the alerts of this test. */
async function askAll(at: RunningBroadcaster, alerts: readonly Transition[], token?: string): Promise<string[][]> {
  const headers = { ...(token !== undefined && { authorization: `Bearer ${token}` }) };
  const ask = async (path: string): Promise<Response> => await fetch(`${at.httpUrl}${path}`, { headers });
  const active = (await (await ask('/v1/alerts/active')).json()) as { alerts: readonly Transition[] };
  const feed = await (await ask('/v1/alerts/feed.atom')).text();
  const documents: string[] = [];
  for (const { alert_id: id, subject } of alerts) if ((await ask(`/v1/alerts/${id}/cap`)).ok) documents.push(subject);
  const known = new Set(alerts.map(({ subject }) => subject));
  return [
    active.alerts.map(({ subject }) => subject).filter((subject) => known.has(subject)),
    alerts.filter(({ alert_id: id }) => feed.includes(id)).map(({ subject }) => subject),
    documents,
  ];
}

test('two bearers hear what lies in their own zones, on every route, and one without zones in the token hears all', async () => {
  const bearers = [
    { token: await tokenOf('a'), hears: named('a', 'ab') },
    { token: await tokenOf('b', 'c'), hears: named('b', 'ab') },
    { token: await sign({ zones: [] }), hears: [] },
    { token: await sign({ zones: null }), hears: named('a', 'b', 'ab', 'nowhere') },
    { token: await tokenOf(), hears: named('a', 'b', 'ab', 'nowhere') },
  ];
  const listening = [];
  for (const { token, hears } of bearers) {
    const events = await openEvents(`${closed.httpUrl}/alerts/stream`, { authorization: `Bearer ${token}` });
    await events.told('live');
    listening.push({ subscriber: await live(closed, token), events, hears });
  }
  const raised = Object.values(await raiseEverywhere());
  for (const { subscriber, events, hears } of listening) {
    await eventually(() => assert.deepEqual([subjectsOf(subscriber), events.subjects], [hears, hears]));
    events[Symbol.dispose]();
  }
  for (const { token, hears } of bearers) {
    await eventually(async () => assert.deepEqual(await askAll(closed, raised, token), [hears, hears, hears]));
  }
});

test('an alert outside of the zones is answered as one that does not exist', async () => {
  const { b } = await raiseEverywhere();
  const headers = { authorization: `Bearer ${await tokenOf('a')}` };
  const answerTo = async (id: string): Promise<unknown> => {
    const reply = await fetch(`${closed.httpUrl}/v1/alerts/${id}/cap`, { headers });
    const { date: _date, ...fields } = Object.fromEntries(reply.headers);
    return { status: reply.status, fields, text: await reply.text() };
  };
  await eventually(async () => {
    const all = await fetch(`${open.httpUrl}/v1/alerts/${b.alert_id}/cap`);
    assert.equal(all.status, 200);
  });
  assert.deepEqual(await answerTo(b.alert_id), await answerTo('00000000-0000-8000-8000-000000000000'));
});

test('an alert in two zones is heard by whoever may hear of one and asks for the other', async () => {
  const bearer = await live(closed, await tokenOf('b'), [{ zones: ['a'] }]);
  await raiseEverywhere();
  await log.append('raised', { subject: `last-${round}`, status: 'Actual', zones: ['a', 'b'] });
  await eventually(() => assert.deepEqual(subjectsOf(bearer), named('ab', 'last')));
});

test('neither a default nor a resume goes round the zones', async () => {
  const before = await live(closed, await tokenOf('a'));
  const place = await before.told('live');
  await raiseEverywhere();
  const token = await tokenOf('a');
  const resuming = await closed.open();
  resuming.say({ type: 'authenticate', token });
  resuming.say({ type: 'resume', epoch: place.epoch, cursor: place.cursor });
  await eventually(() => assert.deepEqual(subjectsOf(resuming), named('a', 'ab')));
  // It offers no subprotocol and asks for nothing: after a second it hears everything that it may.
  const silent = await closed.open([]);
  silent.say({ type: 'authenticate', token });
  await silent.told('live');
  await log.append('raised', { subject: `other-${round}`, status: 'Actual', zones: ['b'] });
  await log.append('raised', { subject: `last-${round}`, status: 'Actual', zones: ['a'] });
  await eventually(() => assert.deepEqual(subjectsOf(silent), named('last')));
});

test('a renewed token with other zones holds at once, and the bearer hears that it has other alerts now', async () => {
  const bearer = await live(closed, await tokenOf('a'));
  bearer.others.length = 0;
  bearer.say({ type: 'authenticate', token: await tokenOf('b') });
  await bearer.told('subscribed');
  await raiseEverywhere();
  await eventually(() => assert.deepEqual(subjectsOf(bearer), named('b', 'ab')));
});

test('of an alert that has left the zones its bearer hears that it is gone, and not where it is', async () => {
  const token = await tokenOf('a');
  const bearer = await live(closed, token);
  const other = await live(closed, await tokenOf('b'));
  const changes = { subject: `moving-${round}`, status: 'Actual' } as const;
  await log.append('raised', { ...changes, zones: ['a'] });
  await log.append('updated', { ...changes, zones: ['b'], severity: 'Extreme', position: { lat: 1.25, lon: 2.5 } });
  await log.append('cleared', { ...changes, zones: ['b'] });
  await log.append('raised', { subject: `last-${round}`, zones: ['a', 'b'] });
  await eventually(() => assert.deepEqual(subjectsOf(bearer), named('moving', 'moving', 'last')));
  const gone = bearer.alerts[1];
  assert.ok(gone);
  assert.deepEqual(
    [gone.filter, gone.kind, gone.severity, gone.position, gone.zones, gone.evidence.readings],
    ['leave', 'updated', 'Severe', null, [], []],
  );
  assert.deepEqual(
    other.alerts.map(({ filter, kind }) => filter ?? kind),
    ['enter', 'cleared', 'raised'],
  );
});

test('zones that are no list of ids let nobody in', async () => {
  for (const zones of ['a', { a: true }, [1], [['a']], 0, false]) {
    const headers = { authorization: `Bearer ${await sign({ zones })}` };
    const reply = await fetch(`${closed.httpUrl}/v1/alerts/active`, { headers });
    assert.equal(reply.status, 401, JSON.stringify(zones));
    assert.match(await reply.text(), /zones/);
  }
});

test('where alerts are public a token narrows what its bearer hears, and no other token or none changes anything', async () => {
  const token = await tokenOf('a');
  const expired = await sign({ zones: ['a'], exp: Math.floor(Date.now() / 1000) - 60 });
  const narrow = await live(open, token);
  assert.equal((await narrow.told('hello')).token_required, false);
  assert.equal((await narrow.told('authenticated')).account, 'subscriber');
  const later = await live(open);
  later.say({ type: 'authenticate', token });
  await later.told('authenticated');
  const everybody = [await live(open), await live(open, expired), await live(open, 'nonsense')];
  assert.equal((await everybody[1]!.told('error')).code, 'token-expired');
  const raised = Object.values(await raiseEverywhere());
  const [some, all] = [named('a', 'ab'), named('a', 'b', 'ab', 'nowhere')];
  for (const subscriber of [narrow, later]) await eventually(() => assert.deepEqual(subjectsOf(subscriber), some));
  for (const subscriber of everybody) await eventually(() => assert.deepEqual(subjectsOf(subscriber), all));
  for (const [bearer, hears] of [
    [token, some],
    [expired, all],
    ['nonsense', all],
    [undefined, all],
  ] as const) {
    await eventually(async () => assert.deepEqual(await askAll(open, raised, bearer), [hears, hears, hears]));
  }
});

test('a public session outlives its token, and stays as narrow', async () => {
  // Tokens are good for 5 s longer than they say.
  const exp = Math.floor(Date.now() / 1000) - 3;
  const token = await sign({ zones: ['a'], exp });
  const bearer = await live(open, token);
  await bearer.told('authenticated');
  const events = await openEvents(`${open.httpUrl}/alerts/stream`, { authorization: `Bearer ${token}` });
  const strict = await live(closed, token);
  assert.equal(await strict.closed, 1008);
  bearer.say({ type: 'authenticate', token });
  assert.equal((await bearer.told('error')).code, 'token-expired');
  await raiseEverywhere();
  await eventually(() => assert.deepEqual([subjectsOf(bearer), events.subjects], [named('a', 'ab'), named('a', 'ab')]));
  events[Symbol.dispose]();
});

test('an account may have any number of connections where it needs no token', async () => {
  const token = await sign({ sub: 'busy', zones: ['a'] });
  for (let count = 0; count < MOST_OF_ACCOUNT + 1; count += 1) await live(open, token);
  for (let count = 0; count < MOST_OF_ACCOUNT; count += 1) await live(closed, token);
  const another = await closed.open([ALERT_STREAM_SUBPROTOCOL, `${BEARER_SUBPROTOCOL_PREFIX}${token}`]);
  assert.equal(await another.closed, 1008);
});
