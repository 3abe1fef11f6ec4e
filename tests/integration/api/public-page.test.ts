import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { publicStatusPageSchema, type PublicStatusPage } from '../../../contracts/api/public.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { setAlertCause } from '../../../control/alerting/alerts/set-alert-cause.ts';
import { intensityRadiusM } from '../../../core/seismology/intensity.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { EPICENTRE, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { DEVICE_DATA, projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { realDeadlines } from '../../support/deadlines.ts';

let platform: Notifying;
let origin: string;
let postgres: Awaited<ReturnType<typeof standBefore>>;
let redis: typeof postgres;
let past: string;

before(async () => {
  // A test waits for a command's timeout, which is fixed when its connection opens.
  using _deadlines = realDeadlines();
  platform = await openNotifying();
  const { stores } = platform;
  await Promise.all([projectQuorums(stores.redis), storeQuorums(stores.database)]);
  past = (await platform.tell('raised', quorumOf('earthquake', 'past'))).alert_id;
  await platform.tell('cleared', quorumOf('earthquake', 'past'));
  await platform.tell('raised', { ...quorumOf('earthquake', 'drill'), status: 'Exercise' });
  for (let index = 0; index < 50; index += 1) {
    await platform.append('raised', { subject: `fridge-${index}`, severity: 'Minor', at_us: Date.now() * 1000 });
    await platform.append('raised', quorumOf('gunshot', `shot-${index}`));
  }
  await eventually(async () => assert.equal((await stores.database.query('SELECT FROM alerts')).rowCount, 102));
  // As the worker does an hour after the end.
  await stores.redis.hdel(redisKeys.alertRecords, 'earthquake|past');
  [postgres, redis] = [await standBefore(stores.databaseUrl), await standBefore(stores.server.url)];
  const port = String(await findFreePort());
  origin = `http://127.0.0.1:${port}`;
  await platform.startApi({
    DATABASE_URL: postgres.url,
    REDIS_URL: redis.url,
    TELLTALE_API_PORT: port,
    TELLTALE_API_PUBLIC_URL: origin,
    TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
  });
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  for (const { server } of [postgres, redis]) await server[Symbol.asyncDispose]();
});

async function loadPage(at = origin): Promise<PublicStatusPage> {
  const response = await fetch(`${at}/v1/public`);
  const text = await response.text();
  assert.equal(response.status, 200, text);
  assert.doesNotMatch(text, DEVICE_DATA);
  return publicStatusPageSchema.parse(JSON.parse(text));
}

const statesOf = ({ alerts }: PublicStatusPage): readonly string[] => alerts.map(({ id, state }) => `${id} ${state}`);

test('other alerts neither appear on the public page nor push earthquakes off it', async () => {
  await eventually(async () => assert.deepEqual(statesOf(await loadPage()), [`${past} cleared`]));
});

test('viewers behind one address are not rate-limited or logged, and other anonymous requests still are', async () => {
  const visit = async (path: string): Promise<number> => {
    const response = await fetch(`${origin}${path}`, { headers: { 'x-forwarded-for': '203.0.113.7' } });
    await response.arrayBuffer();
    return response.status;
  };
  const burst = async (path: string) => new Set(await Promise.all(Array.from({ length: 100 }, () => visit(path))));
  await eventually(async () => assert.ok((await burst('/v1/sessions/ways')).has(429), 'no request was limited'));
  assert.deepEqual(await burst('/v1/public'), new Set([200]));
  for (const path of ['/public', '/embed', '/']) assert.equal(await visit(path), 200);
  // Browsers request these on their own.
  for (const path of ['/favicon.ico', '/apple-touch-icon.png']) assert.equal(await visit(path), 204);
  await eventually(async () => {
    const { rows } = await platform.stores.database.query('SELECT DISTINCT route FROM api_requests ORDER BY route');
    assert.deepEqual(rows, [{ route: '/' }, { route: '/v1/sessions/ways' }]);
  });
});

test('while PostgreSQL hangs, the page keeps its history and shows a new earthquake from start to end', async (t) => {
  const {
    places,
    alerts: [stored],
  } = await loadPage();
  postgres.server.cutOff = true;
  t.after(() => void (postgres.server.cutOff = false));
  const { alert_id: id } = await platform.tell('raised', quorumOf('earthquake', 'outage'));
  await eventually(async () => {
    const page = await loadPage();
    assert.deepEqual(statesOf(page), [`${id} active`, `${past} cleared`]);
    assert.deepEqual(page.places, places);
    const [live] = page.alerts;
    assert.deepEqual([live?.near, live?.agreement, live?.strong_within_km], [stored?.near, stored?.agreement, 0]);
  });
  const orphan = { position: null, evidence: { rule_version: 1, readings: [] } };
  await platform.tell('cancelled', { ...quorumOf('earthquake', 'outage'), ...orphan });
  await eventually(async () => assert.deepEqual(statesOf(await loadPage()), [`${id} cancelled`, `${past} cleared`]));
});

test('1,000 views from one address share cached loads while PostgreSQL hangs', async (t) => {
  postgres.server.cutOff = true;
  t.after(() => void (postgres.server.cutOff = false));
  // Each load scans the alert records once per earthquake rule.
  const countScans = async () =>
    Number(/cmdstat_hscan:calls=(\d+)/.exec(await platform.stores.redis.info('commandstats'))?.[1]);
  const startedAtMs = performance.now();
  const scansBefore = await countScans();
  await Promise.all(
    Array.from({ length: 50 }, async () => {
      for (let view = 0; view < 20; view += 1) {
        const response = await fetch(`${origin}/v1/public`, { headers: { 'x-forwarded-for': '203.0.113.8' } });
        assert.match(await response.text(), new RegExp(past));
      }
    }),
  );
  const scans = (await countScans()) - scansBefore;
  const cachePeriods = Math.ceil((performance.now() - startedAtMs) / 500);
  assert.ok(scans <= 2 * (cachePeriods + 1), `${scans} scans in ${cachePeriods} cache periods`);
});

test('an API that starts without PostgreSQL shows the current earthquake and says that history is missing', async () => {
  const school = { id: 'school', name: 'School', rank: 1, position: { lat: 16.8, lon: -98.5 }, zones: [] };
  await platform.stores.redis.hset(redisKeys.places, school.id, JSON.stringify(school));
  const quake = quorumOf('earthquake', 'cold');
  assert.ok(quake.evidence);
  const evidence = { ...quake.evidence, shaking: shakingOfMagnitude(EPICENTRE, 7.2) };
  const { alert_id: id } = await platform.tell('raised', { ...quake, evidence });
  const cold = await platform.startApi({ DATABASE_URL: `postgres://nobody@127.0.0.1:${await findFreePort()}/none` });
  const page = await loadPage(cold);
  assert.equal(statesOf(page)[0], `${id} active`);
  assert.equal(page.history_complete, false);
  assert.ok(page.places.some(({ name }) => name === 'Ometepec'));
  const [alert] = page.alerts;
  assert.deepEqual([page.places[0]?.name, alert?.places?.[0]?.name, alert?.near?.name], ['School', 'School', 'School']);
  assert.equal(alert?.strong_within_km, Math.round((intensityRadiusM(7.2, 6) ?? NaN) / 1000));
});

test('without Redis the page answers 503 instead of stale data, and recovers', async (t) => {
  using _deadlines = realDeadlines();
  redis.server.cutOff = true;
  t.after(() => void (redis.server.cutOff = false));
  await eventually(async () => assert.equal((await fetch(`${origin}/v1/public`)).status, 503));
  redis.server.cutOff = false;
  await eventually(async () => assert.equal((await loadPage()).history_complete, true));
});

test('an earthquake that is recorded as a false alarm after its end is withdrawn from the page', async () => {
  const { alert_id: id } = await platform.tell('raised', quorumOf('earthquake', 'mistaken'));
  await platform.untilStored(await platform.tell('cleared', quorumOf('earthquake', 'mistaken')));
  const endCause = async () => (await loadPage()).alerts.find((alert) => alert.id === id)?.end_cause;
  await eventually(async () => assert.equal(await endCause(), 'resolved'));
  for (const [cause, expected] of [
    ['False alarm: blasting', 'false-alarm'],
    [null, 'resolved'],
  ] as const) {
    valueOf(await setAlertCause(platform.stores, ADMIN, id, cause));
    await eventually(async () => assert.equal(await endCause(), expected));
  }
});
