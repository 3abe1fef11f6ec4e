import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { openApi, type RunningApi } from '../../support/running-api.ts';

let api: RunningApi;
let admin: string;
before(async () => {
  api = await openApi();
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

test('an admin sees all accounts, page by page, and others see their own', async () => {
  for (const handle of ['a1', 'a2', 'a3']) await api.signInAs({ handle });
  const first = await api.ask('GET', '/v1/accounts?limit=2', { token: admin });
  assert.deepEqual(
    (first.body['items'] as { handle: string }[]).map(({ handle }) => handle),
    ['a1', 'a2'],
  );
  const rest = await api.ask('GET', `/v1/accounts?limit=2&after=${String(first.body['next'])}`, { token: admin });
  assert.deepEqual(
    (rest.body['items'] as { handle: string }[]).map(({ handle }) => handle),
    ['a3', 'root'],
  );
  assert.equal(rest.body['next'], null);
  const viewer = await api.signInAs({ handle: 'a4' });
  assert.equal((await api.ask('GET', '/v1/accounts', { token: viewer })).status, 403);
  assert.equal((await api.ask('GET', '/v1/accounts/a4', { token: viewer })).status, 200);
  const [other, nobody] = [
    await api.ask('GET', '/v1/accounts/a1', { token: viewer }),
    await api.ask('GET', '/v1/accounts/zz', { token: viewer }),
  ];
  assert.equal(other.status, 404);
  assert.equal(JSON.stringify(other.body).replace('a1', 'zz'), JSON.stringify(nobody.body));
});

test('two admins who change one account do not overwrite each other', async () => {
  await api.signInAs({ handle: 'shared' });
  const seen = (await api.ask('GET', '/v1/accounts/shared', { token: admin })).headers.get('etag') ?? '';
  const change = async (body: object) =>
    await api.ask('PATCH', '/v1/accounts/shared', { token: admin, body, headers: { 'if-match': seen } });
  assert.equal((await change({ role: 'operator' })).status, 200);
  const late = await change({ name: 'Somebody else' });
  assert.equal(late.status, 412);
  assert.equal(late.body['code'], 'version-mismatch');
});

test('the last admin stays one', async () => {
  for (const body of [{ role: 'viewer' }, { disabled: true }, { zones: [] }]) {
    const answer = await api.ask('PATCH', '/v1/accounts/root', { token: admin, body });
    assert.equal(answer.body['code'], 'last-admin', JSON.stringify(body));
  }
});

test('people change their own names and not their own rights', async () => {
  const token = await api.signInAs({ handle: 'own' });
  const changed = await api.ask('PATCH', '/v1/me', { token, body: { name: 'Özlem', language: 'es' } });
  assert.equal(changed.body['name'], 'Özlem');
  assert.equal(changed.body['language'], 'es');
  assert.equal((await api.ask('GET', '/v1/accounts/own', { token: admin })).body['language'], 'es');
  assert.equal((await api.ask('PATCH', '/v1/me', { token, body: { role: 'admin' } })).status, 422);
  assert.equal((await api.ask('PATCH', '/v1/accounts/own', { token, body: { role: 'admin' } })).status, 403);
});

test('bad input is refused by the member that is wrong', async () => {
  await api.signInAs({ handle: 'input' });
  const ask = async (body: unknown) => await api.ask('PATCH', '/v1/accounts/input', { token: admin, body });
  for (const [body, pointer] of [
    [{ email: 'no address' }, '/email'],
    [{ role: 'owner' }, '/role'],
    [{ zones: ['nowhere'] }, '/zones'],
  ] as const) {
    const answer = await ask(body);
    assert.equal(answer.status, 422, JSON.stringify(answer.body));
    assert.equal((answer.body['errors'] as { pointer: string }[])[0]?.pointer, pointer);
  }
  assert.equal((await ask('{')).status, 400);
});

test('nobody joins without an invitation unless sign-up was opened', async () => {
  const body = { handle: 'stranger', password: 'a long walk by the sea' };
  const answer = await api.ask('POST', '/v1/accounts/join', { body });
  assert.deepEqual([answer.status, answer.body['detail']], [403, 'you need an invitation: ask an admin for one']);
  assert.equal((await api.ask('GET', '/v1/accounts/stranger', { token: admin })).status, 404);
});
