import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openApi, type Answer, type RunningApi } from '../../support/running-api.ts';
import { ManualClock } from '../../support/manual-clock.ts';

let api: RunningApi;
let admin: string;
before(async () => {
  api = await openApi();
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const add = async (token: string, body: object, headers = {}): Promise<Answer> =>
  await api.ask('POST', '/v1/tokens', { token, body, headers });

test('a program may do what its token says, and never more than its account', async () => {
  const owner = await api.signInAs({ handle: 'owner', role: 'operator' });
  const secretOf = async (scope: string): Promise<string> =>
    String((await add(owner, { name: scope, scopes: [scope] })).body['secret']);
  const [reading, operating] = [await secretOf('read'), await secretOf('operate')];
  const statusOf = async (token: string, path = '/v1/demo/quakes', method = 'POST') =>
    (await api.ask(method, path, { token })).status;
  assert.equal(await statusOf(reading, '/v1/platform', 'GET'), 200);
  assert.equal(await statusOf(reading), 403);
  assert.equal(await statusOf(operating), 404);
  assert.equal((await add(owner, { name: 'more', scopes: ['administer'] })).status, 403);
  assert.equal((await add(operating, { name: 'child' })).status, 403);
  const lowered = await api.ask('PATCH', '/v1/accounts/owner', { token: admin, body: { role: 'viewer' } });
  assert.equal(lowered.status, 200);
  using clock = new ManualClock('performance.now');
  clock.advance(5000);
  assert.equal(await statusOf(operating), 403);
});

test('a guessed secret opens nothing, also right after the right one, which goes on', async () => {
  const owner = await api.signInAs({ handle: 'guessed' });
  const secret = String((await add(owner, { name: 'right' })).body['secret']);
  const guess = `${secret.slice(0, 20)}${secret[20] === 'x' ? 'y' : 'x'}${secret.slice(21)}`;
  const statuses: number[] = [];
  for (const token of [secret, guess, secret]) statuses.push((await api.ask('GET', '/v1/platform', { token })).status);
  assert.deepEqual(statuses, [200, 401, 200]);
});

test('one that was revoked or is over opens nothing', async () => {
  const owner = await api.signInAs({ handle: 'ends' });
  const { body } = await add(owner, { name: 'old' });
  const [secret, { id }] = [String(body['secret']), body['token'] as { id: string }];
  assert.equal((await api.ask('DELETE', `/v1/tokens/${id}`, { token: admin })).status, 204);
  assert.equal((await api.ask('GET', '/v1/platform', { token: secret })).status, 401);
  assert.equal((await api.ask('DELETE', `/v1/tokens/${id}`, { token: admin })).status, 404);
  const past = await add(owner, { name: 'late', expires_at: '2001-01-01T00:00:00Z' });
  assert.deepEqual(
    [past.status, past.body['errors']],
    [422, [{ pointer: '/expires_at', detail: 'is in the past: choose a later time' }]],
  );
});

test('who asks again because no answer came gets the same token', async () => {
  const owner = await api.signInAs({ handle: 'again' });
  const ask = async () => await add(owner, { name: 'one' }, { 'idempotency-key': 'k1' });
  const [first, second] = [await ask(), await ask()];
  assert.deepEqual(first.body, second.body);
  const { body } = await api.ask('GET', '/v1/tokens', { token: owner });
  assert.equal((body['items'] as unknown[]).length, 1);
  const { rows } = await api.stores.database.query<{ row: string }>('SELECT t::text AS row FROM machine_tokens t');
  assert.ok(!rows.some(({ row }) => row.includes(String(first.body['secret']).slice(16))));
});

test('an admin of some zones gives no rights beyond them', async () => {
  const { database } = api.stores;
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version)
     VALUES ('north', 'North', ST_GeomFromText('MULTIPOLYGON(((0 0,1 0,1 1,0 1,0 0)))', 4326), 1)`,
  );
  const local = await api.signInAs({ handle: 'local', role: 'admin', zones: ['north'] });
  await api.signInAs({ handle: 'beside', zones: ['north'] });
  const change = async (handle: string, body: object) =>
    (await api.ask('PATCH', `/v1/accounts/${handle}`, { token: local, body })).status;
  assert.equal(await change('beside', { role: 'operator' }), 200);
  assert.equal(await change('beside', { zones: null }), 403);
  assert.equal(await change('local', { zones: null }), 403);
  assert.equal(await change('root', { disabled: true }), 404);
  assert.equal((await add(local, { name: 'wide', account: 'root' })).status, 404);
});
