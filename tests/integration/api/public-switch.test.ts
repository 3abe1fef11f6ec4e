import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { checkExposure } from '../../../cli/system/doctor/run-doctor.ts';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { publicStatusPageSchema } from '../../../contracts/api/public.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { RELAY_MODE_HEADER, RESIDENT_ACTIVE_PATH, RESIDENT_SOCKET_PATH } from '../../../contracts/residents/relay.ts';
import { changePageSettings } from '../../../control/residents/settings.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../core/demo/demo-rules.ts';
import { PUBLIC_DRILL_RULE } from '../../../core/residents/audience.ts';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { ALL, connectSubscriber, openSubscriber } from '../../support/alert-subscriber.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { useRealDeadlines } from '../../support/deadlines.ts';

useRealDeadlines();

let platform: Notifying;
let broadcaster: RunningBroadcaster;
let postgres: Awaited<ReturnType<typeof standBefore>>;
let origin: string;
const ids: Record<string, string> = {};

before(async () => {
  platform = await openNotifying();
  const { stores } = platform;
  await Promise.all([projectQuorums(stores.redis), storeQuorums(stores.database)]);
  await stores.database.query(
    `INSERT INTO rules (id, version, kind, definition, enabled, registry_version)
     SELECT '${DEMO_EARTHQUAKE_RULE}', 1, kind, definition || '{"id": "${DEMO_EARTHQUAKE_RULE}", "status": "Exercise"}', true, 1
     FROM rules WHERE id = 'earthquake';
     INSERT INTO devices (id, name, registry_version, position) VALUES ('demo-1', 'Demo', 1, 'POINT(-99.9 16.9)');
     INSERT INTO demo_devices VALUES ('demo-1')`,
  );
  const school = { id: 'school', name: 'Private school', rank: 1, position: { lat: 16.8, lon: -98.5 }, zones: [] };
  await stores.redis.hset(redisKeys.places, school.id, JSON.stringify(school));
  // The most open broadcaster, so that only the relay can hold anything back.
  broadcaster = await startBroadcasterHere(stores.server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    TELLTALE_BROADCASTER_MAX_PER_ADDRESS: '2',
  });
  postgres = await standBefore(stores.databaseUrl);
  origin = await startApi(broadcaster, { DATABASE_URL: postgres.url });
});
after(async () => {
  await broadcaster[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
  await postgres.server[Symbol.asyncDispose]();
});

const startApi = ({ httpUrl }: RunningBroadcaster, settings = {}) =>
  platform.startApi({ TELLTALE_API_PUBLIC_PAGE: 'false', TELLTALE_API_ALERTS_URL: httpUrl, ...settings });
const socketUrl = (at = origin) => `${at.replace('http', 'ws')}/ws/alerts`;
const read = async (path: string) => await (await fetch(`${origin}${path}`)).text();
const statusOf = async (path: string, init?: RequestInit) => (await fetch(`${origin}${path}`, init)).status;
const loadPage = async () => publicStatusPageSchema.parse(JSON.parse(await read('/v1/public')));
const mayBeFramed = async () => !(await fetch(`${origin}/embed`)).headers.has('x-frame-options');
const untilMode = (mode: string) => eventually(async () => assert.equal((await loadPage()).site?.mode, mode));
const exposure = async () => (await checkExposure(platform.stores.server.url)).map(({ found }) => found).join('\n');

/** One alert of each kind. The drill comes last and reaches every page. */
async function raiseAll(subject: string): Promise<void> {
  const quake = quorumOf('earthquake', subject);
  assert.ok(quake.evidence);
  const shaking = { ...shakingOfMagnitude(EPICENTRE, 7), warned_zones: [{ zone: 'south', intensity: 6 }] };
  const real = { ...quake, evidence: { ...quake.evidence, shaking } };
  const exercise = { ...real, status: 'Exercise' } as const;
  for (const [name, alert] of Object.entries({
    fridge: { subject },
    gunshot: quorumOf('gunshot', subject),
    real,
    replay: { ...exercise, subject: `${subject}-replay` },
    demo: { ...exercise, rule: DEMO_EARTHQUAKE_RULE },
    drill: { ...exercise, rule: PUBLIC_DRILL_RULE },
  })) {
    ids[name] = (await platform.append('raised', alert)).alert_id;
  }
}

async function assertIsOff(): Promise<void> {
  const unknown = await read('/v1/nothing');
  for (const path of ['', '/places?q=a', '/places?lat=x', '/earthquakes/1', '/push/key'])
    assert.equal(await read(`/v1/public${path}`), unknown);
  assert.equal(await statusOf('/v1/public/subscriptions', { method: 'POST' }), 404);
  assert.equal(await statusOf('/v1/alerts/active'), 401);
  await assert.rejects(openSubscriber(socketUrl()), /401/);
  assert.equal(await mayBeFramed(), false);
}

test('a new installation is private', assertIsOff);

test('with the demo installed, the page gets its earthquakes and drills, and nothing real', async () => {
  await platform.projectRegistry();
  await platform.stores.database.query(`INSERT INTO demo (state) VALUES ('installed')`);
  await untilMode('demo');
  using page = await connectSubscriber(socketUrl());
  await raiseAll('first');
  const expected = [ids['demo'], ids['drill']];
  await eventually(() =>
    assert.deepEqual(
      page.alerts.map(({ alert_id: id }) => id),
      expected,
    ),
  );
  await eventually(async () => {
    const { alerts, exercises = [], places } = await loadPage();
    assert.deepEqual([alerts, places[0]?.name], [[], 'Acapulco de Juárez']);
    assert.deepEqual(
      exercises.map(({ id, drill }) => `${id} ${drill}`).sort(),
      [`${ids['demo']} false`, `${ids['drill']} true`].sort(),
    );
  });
  const active = `/v1/alerts/active?filters=${JSON.stringify(ALL)}`;
  const paths = ['/v1/public', active, '/v1/public/places?q=priv', '/v1/public/places?lat=16.8&lon=-98.5'];
  for (const text of [...page.frames, ...(await Promise.all(paths.map(read)))]) {
    assert.doesNotMatch(text, new RegExp(`south|north|school|${ids['real']}|${ids['replay']}`));
  }
  await eventually(async () => assert.equal((await platform.stores.database.query('SELECT FROM alerts')).rowCount, 6));
  for (const [name, id] of Object.entries(ids))
    assert.equal(await statusOf(`/v1/public/earthquakes/${id}`), expected.includes(id) ? 200 : 404, name);
  assert.match(await exposure(), /public page shows anyone the demo's earthquakes/);

  valueOf(await changePageSettings(platform.stores, ADMIN, { enabled: true, name: 'Acapulco' }));
  assert.equal(await page.closed, 1001);
});

test('switched on, it survives an outage of PostgreSQL and the loss of its Redis record', async (t) => {
  await untilMode('on');
  assert.equal(await mayBeFramed(), true);
  assert.match(await exposure(), /public page shows anyone earthquakes/);
  assert.match(await read('/v1/public/places?q=priv'), /Private school/);
  const { redis } = platform.stores;
  postgres.server.cutOff = true;
  t.after(() => void (postgres.server.cutOff = false));
  await redis.del(redisKeys.residentSettings, redisKeys.residentRelayKey);
  await eventually(async () => {
    const { mode, name } = await readResidentSettings(redis);
    assert.deepEqual([mode, name], ['on', 'Acapulco']);
  });

  const client = new AlertClient({ url: socketUrl(), filters: ALL, WebSocket });
  t.after(() => client.close());
  const received: object[] = [];
  client.on('alert', (alert) => received.push(alert));
  await eventually(() => assert.equal(client.state, 'live'));
  const earlier = [ids['real'], ids['drill']];
  await raiseAll('second');
  await eventually(() => assert.match(JSON.stringify(received.at(-1)), new RegExp(`${ids['drill']}`)));
  assert.equal(received.length, 2);
  const { alerts } = await client.active();
  assert.deepEqual(alerts.map(({ alert_id: id }) => id).sort(), [...earlier, ids['real'], ids['drill']].sort());
  assert.doesNotMatch(JSON.stringify([received, alerts]), DEVICE_DATA);
  await eventually(async () => assert.equal(await statusOf(`/v1/public/earthquakes/${ids['real']}`), 200));
});

test('an earthquake keeps its URL after it has left the page', async () => {
  const { database, redis } = platform.stores;
  const { alert_id: id } = await platform.append('raised', quorumOf('earthquake', 'old'));
  const age = `UPDATE alerts SET raised_at = raised_at - interval '40 days' WHERE id = $1`;
  await eventually(async () => assert.equal((await database.query(age, [id])).rowCount, 1));
  await redis.hdel(redisKeys.alertRecords, 'earthquake|old');
  await eventually(async () => assert.doesNotMatch(await read('/v1/public'), new RegExp(id)));
  assert.match(await read(`/v1/public/earthquakes/${id}`), new RegExp(id));
  assert.equal(await statusOf('/v1/public/earthquakes/nonsense'), 404);
});

test('pages count against their own address, and cannot sign in', async () => {
  const proxied = await startApi(broadcaster, {
    TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
    TELLTALE_API_PUBLIC_URL: 'http://town.example',
  });
  const open = (address: string) =>
    openSubscriber(socketUrl(proxied), undefined, { host: 'town.example', 'x-forwarded-for': address });
  using first = await open('203.0.113.1');
  using _second = await open('203.0.113.1');
  await assert.rejects(open('203.0.113.1'), /429/);
  using _elsewhere = await open('203.0.113.2');
  first.say({ type: 'authenticate', token: 'a.b.c' });
  assert.equal(await first.closed, 1008);
});

test('a private broadcaster serves pages through the API, and only through it', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-switch-'));
  t.after(() => rm(folder, { recursive: true }));
  const { jwksPath } = await loadOrCreateSigningKeys(folder, false);
  await using closed = await startBroadcasterHere(platform.stores.server.url, {
    TELLTALE_BROADCASTER_JWKS_PATH: jwksPath,
  });
  using page = await connectSubscriber(socketUrl(await startApi(closed)));
  assert.equal((await page.told('hello')).token_required, false);
  const headers = { [RELAY_MODE_HEADER]: 'on' };
  await assert.rejects(openSubscriber(`ws://127.0.0.1:${closed.port}${RESIDENT_SOCKET_PATH}`, [], headers), /401/);
  assert.equal((await fetch(`${closed.httpUrl}${RESIDENT_ACTIVE_PATH}`, { headers })).status, 401);
});

test('switching off closes open pages; the setting forces the page on for the other services, not for other APIs', async () => {
  const { database, redis } = platform.stores;
  using page = await connectSubscriber(socketUrl());
  await database.query(`UPDATE demo SET state = 'removed'`);
  valueOf(await changePageSettings(platform.stores, ADMIN, { enabled: false }));
  assert.equal(await page.closed, 1001);
  await assertIsOff();
  assert.match(await exposure(), /public page is off/);

  await startApi(broadcaster, { TELLTALE_API_PUBLIC_PAGE: 'true' });
  await eventually(async () => assert.equal((await readResidentSettings(redis)).mode, 'on'));
  await assertIsOff();
});
