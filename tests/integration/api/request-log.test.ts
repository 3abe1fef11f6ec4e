import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LoggedRequest } from '../../../contracts/api/security.ts';
import { RequestLog, type CompletedRequest } from '../../../services/api/security/traffic/request-log.ts';
import { eventually } from '../../support/eventually.ts';
import { writeMmdb } from '../../support/mmdb-file.ts';
import { plantSecret } from '../../support/secrets.ts';
import { openVisitedApi, type VisitedApi } from '../../support/visited-api.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const HERE = '203.0.113.7';

async function readLog(api: VisitedApi, token: string, query = ''): Promise<readonly LoggedRequest[]> {
  const { status, body } = await api.visit('198.51.100.1', `/v1/requests?limit=1000${query}`, { token });
  assert.equal(status, 200, JSON.stringify(body));
  return body['items'] as readonly LoggedRequest[];
}

test('who asked for what is written down, and nothing of what was asked with it', async () => {
  await using api = await openVisitedApi();
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  const secret = 'a-secret-of-somebody';
  plantSecret(secret);
  await api.visit(HERE, `/v1/devices?text=${secret}`, { token });
  await api.visit(HERE, `/v1/devices/${secret}`, { token });
  await api.visit(HERE, `/${secret}/wp-login.php?password=${secret}`);
  await api.visit('2001:db8::9', `/${secret}`);
  await api.visit(HERE, '/v1/sessions', {
    method: 'POST',
    body: { method: 'password', email: secret, password: secret },
  });
  await api.visit(HERE, '/v1/sessions', {
    method: 'POST',
    body: { method: 'password', email: 'ana', password: secret },
  });
  const seen = await eventually(async () => {
    const found = (await readLog(api, token))
      .filter(({ address }) => address !== '198.51.100.1' && address !== '127.0.0.1')
      .map(({ address, who, method, route, probe, status, tried }) => [
        ...[address, who, method, route, probe],
        ...[status, tried],
      ]);
    assert.equal(found.length, 6, JSON.stringify(found));
    return found;
  });
  assert.deepEqual(
    seen.reverse(),
    [
      [HERE, 'operator:ana', 'GET', '/v1/devices', null, 200, null],
      [HERE, 'operator:ana', 'GET', '/v1/devices/:id', null, 404, null],
      [HERE, null, 'GET', null, '/wp-login.php', 404, null],
      ['2001:db8::/64', null, 'GET', null, null, 404, null],
      [HERE, null, 'POST', '/v1/sessions', null, 401, ''],
      [HERE, null, 'POST', '/v1/sessions', null, 401, 'ana'],
    ],
    'in the order in which they came',
  );
});

test('the log is searched by what the page asks for, in pages, and taken along as CSV', async () => {
  await using api = await openVisitedApi();
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  for (const path of ['/v1/devices', '/v1/rules', '/v1/alerts', '/nothing']) await api.visit(HERE, path, { token });
  await api.visit('203.0.113.8', '/v1/rules');
  await eventually(async () => assert.equal((await readLog(api, token, '&address=203.0.113.0/24')).length, 5));
  const routesOf = async (query: string) => (await readLog(api, token, query)).map(({ route }) => route);
  assert.deepEqual(await routesOf(`&address=${HERE}&route=/v1/rules`), ['/v1/rules']);
  assert.deepEqual(await routesOf(`&address=${HERE}&only=refused`), [null]);
  assert.deepEqual(await routesOf('&route=none'), [null]);
  assert.deepEqual(await routesOf('&only=failed-sign-ins'), []);
  assert.deepEqual(await routesOf('&country=MX'), [], 'nobody has said where addresses are');
  const { body } = await api.visit(HERE, '/v1/requests?limit=2&address=203.0.113.0/24', { token });
  assert.equal((body['items'] as readonly unknown[]).length, 2);
  const next = await api.visit(HERE, `/v1/requests?limit=9&address=203.0.113.0/24&after=${String(body['next'])}`, {
    token,
  });
  assert.equal((next.body['items'] as readonly unknown[]).length, 3);
  const file = await api.visit(HERE, '/v1/requests/export?address=203.0.113.8', { token });
  const lines = (file.body as unknown as string).split('\r\n');
  assert.match(lines[0] ?? '', /^at,address,country,city,who,method,route,/);
  assert.match(lines[1] ?? '', /^\d{4}-.*,203\.0\.113\.8,,,,GET,\/v1\/rules,,401,1,$/);
});

test('a file of the operator says where visitors are, also when another one takes its place', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'telltale-places-')), 'places.mmdb');
  writeMmdb(path, { '203.0.113.0/24': { country: 'MX', city: 'Chilpancingo' }, '198.51.100.0/25': { country: 'DE' } });
  await using api = await openVisitedApi({ TELLTALE_API_GEOIP_PATH: path });
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  const placeOf = async (from: string) =>
    await eventually(async () => {
      await api.visit(from, '/v1/rules', { token });
      const [newest] = await readLog(api, token, `&route=/v1/rules&address=${from}`);
      assert.ok(newest, 'it is not in the log yet');
      return [newest.country, newest.city];
    });
  assert.deepEqual(await placeOf(HERE), ['MX', 'Chilpancingo']);
  assert.deepEqual(await placeOf('198.51.100.9'), ['DE', null]);
  assert.deepEqual(await placeOf('198.51.100.200'), [null, null]);
  await api.visit('2001:db8::1', '/v1/rules', { token });
  writeMmdb(path, { '203.0.113.0/24': { country: 'GT' } });
  await eventually(async () => assert.deepEqual(await placeOf(HERE), ['GT', null]));
});

const request = (route: string): CompletedRequest => ({
  atMs: Date.now(),
  address: HERE,
  method: 'GET',
  route,
  probe: null,
  status: 200,
  refused: false,
  who: null,
  tried: null,
  country: null,
  city: null,
});

test('while the database takes nothing nobody waits for the log: what has no room is counted, the rest is stored later', async () => {
  await using api = await openVisitedApi();
  const { database } = api.running.stores;
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  await api.visit(HERE, '/v1/rules', { token });
  await eventually(async () => assert.equal((await readLog(api, token, `&address=${HERE}`)).length, 1));
  const client = await database.connect();
  try {
    await client.query('BEGIN; LOCK TABLE api_requests IN ACCESS EXCLUSIVE MODE');
    const blockedWrite = `SELECT virtualtransaction FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))`;
    await api.visit(HERE, '/v1/zones', { token });
    const blocked = await eventually(async () => {
      const { rows } = await client.query<{ virtualtransaction: string }>(blockedWrite);
      return rows[0]?.virtualtransaction ?? assert.fail('the log is not being written yet');
    });
    await api.visit(HERE, '/v1/zones', { token });
    const { rowCount } = await client.query(`${blockedWrite} AND virtualtransaction = $1`, [blocked]);
    assert.equal(rowCount, 1, 'the request waited until the write timed out');
    for (let count = 2; count < 50; count += 1) await api.visit(HERE, '/v1/zones', { token });
  } finally {
    await client.query('ROLLBACK');
    client.release();
  }
  const times = async () =>
    (await readLog(api, token, `&address=${HERE}&route=/v1/zones`)).reduce((sum, each) => sum + each.times, 0);
  await eventually(async () => assert.equal(await times(), 50));
});

test('what is alike takes one row, and what is different has an end', async () => {
  await using stores = await openWorkerStores();
  let dropped = 0;
  const log = new RequestLog(stores.database, (count) => (dropped += count));
  for (let index = 0; index < 10_500; index += 1) log.note(request(`/v1/${index}`));
  for (let index = 0; index < 10_500; index += 1) log.note(request('/v1/0'));
  assert.deepEqual([log.size, dropped], [10_000, 500]);
  await log.store();
  const { rows } = await stores.database.query(
    `SELECT count(*)::int AS rows, max(times) AS most, (SELECT sum(answered)::int FROM api_visits) AS visits FROM api_requests`,
  );
  assert.deepEqual(rows[0], { rows: 10_000, most: 10_501, visits: 20_500 });
});
