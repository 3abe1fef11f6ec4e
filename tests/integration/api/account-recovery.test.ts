import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ageSessions } from '../../support/age-sessions.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { runTelltale } from '../../support/command-line.ts';
import { openMailingApi, type MailingApi } from '../../support/mailing-api.ts';
import type { RunningApi } from '../../support/running-api.ts';

const OLD = 'a long walk by the sea';
const NEW = 'a short run up the hill';

let mailing: MailingApi;
let api: RunningApi;
let admin: string;
before(async () => {
  mailing = await openMailingApi();
  ({ api } = mailing);
  await mailing.addChannel();
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(() => mailing[Symbol.asyncDispose]());

const signIn = (body: object) => api.ask('POST', '/v1/sessions', { body });
const setPassword = (token: string, password: string) =>
  api.ask('PUT', '/v1/me/password', { token, body: { password } });
const setEmail = (token: string, email: string, current?: string) =>
  api.ask('PUT', '/v1/me/email', { token, body: { email, current } });
const confirm = (token: string, code: string) =>
  api.ask('POST', '/v1/me/email/confirmation', { token, body: { code } });
const codeOf = (link: string): string => link.trim().split('=')[1] ?? '';
const follow = async (link: string) =>
  String((await signIn({ method: 'link', code: codeOf(link) })).body['access_token']);

async function addUser(handle: string): Promise<string> {
  const token = await api.signInAs({ handle, email: `${handle}@example.org` });
  assert.equal((await setPassword(token, OLD)).status, 204);
  return token;
}

test('a recovery link sets the password once, and ends other sessions and links', async () => {
  const other = await addUser('marta');
  await api.ask('POST', '/v1/recoveries', { body: { email: 'Marta@example.org' } });
  const token = await follow(await mailing.takeLink('marta@example.org'));
  const unused = await api.createLink('marta');
  assert.equal((await setPassword(other, NEW)).status, 422);
  assert.equal((await setPassword(token, NEW)).status, 204);
  assert.equal((await setPassword(token, OLD)).status, 422);
  assert.equal((await api.ask('GET', '/v1/me', { token: other })).status, 401);
  assert.equal((await signIn({ method: 'link', code: unused })).status, 401);
  assert.equal((await signIn({ method: 'password', email: 'marta', password: OLD })).status, 401);
  assert.equal((await signIn({ method: 'password', email: 'marta', password: NEW })).status, 201);
});

test('a reset link from the command line replaces the current password for 15 minutes', async () => {
  await addUser('luis');
  const settings = { DATABASE_URL: api.stores.databaseUrl, TELLTALE_API_KEY_RING: api.keyRing };
  const token = await follow((await runTelltale(['accounts', 'reset-password', 'luis'], settings)).stdout);
  await ageSessions(api.stores.database, 'luis', '10 minutes');
  assert.equal((await api.ask('GET', '/v1/me', { token })).body['is_resetting_password'], true);
  await ageSessions(api.stores.database, 'luis', '6 minutes');
  assert.equal((await setPassword(token, NEW)).status, 422);
});

test('an old session alone cannot add a password, change the address or replace the authenticator', async () => {
  const token = await api.signInAs({ handle: 'rosa', email: 'rosa@example.org' });
  const beginFactor = () => api.ask('POST', '/v1/me/second-factor', { token });
  const code = new Authenticator(String((await beginFactor()).body['secret'])).code();
  await api.ask('PUT', '/v1/me/second-factor', { token, body: { code } });
  await ageSessions(api.stores.database, 'rosa', '16 minutes');
  for (const reply of [
    await beginFactor(),
    await setPassword(token, NEW),
    await setEmail(token, 'thief@example.org', NEW),
  ]) {
    assert.deepEqual([reply.status, reply.body['code']], [403, 'reauthentication-needed']);
  }
});

test('an account whose only credential is its session can set a first password at any time', async () => {
  const token = await api.signInAs({ handle: 'first' });
  await ageSessions(api.stores.database, 'first', '2 days');
  assert.equal((await setPassword(token, NEW)).status, 204);
});

test('a new address needs the password, the mailbox and a session of the same account', async () => {
  const token = await addUser('ines');
  for (const wrong of [undefined, NEW]) assert.equal((await setEmail(token, 'new@example.org', wrong)).status, 422);
  assert.equal((await setEmail(token, 'new@example.org', OLD)).body['confirmation_sent'], true);
  const code = codeOf(await mailing.takeLink('new@example.org'));
  assert.match(await mailing.takeText('ines@example.org'), /change the email address/);
  assert.equal((await signIn({ method: 'link', code })).status, 401);
  assert.equal((await signIn({ method: 'password', email: 'new@example.org', password: OLD })).status, 401);

  await api.ask('POST', '/v1/recoveries', { body: { email: 'ines@example.org' } });
  const sentToOldAddress = codeOf(await mailing.takeLink('ines@example.org'));
  await setEmail(admin, 'new@example.org');
  assert.equal((await confirm(admin, code)).status, 422);

  assert.equal((await confirm(token, code)).status, 204);
  assert.equal((await confirm(token, code)).status, 422);
  assert.equal((await signIn({ method: 'password', email: 'new@example.org', password: OLD })).status, 201);
  assert.equal((await signIn({ method: 'link', code: sentToOldAddress })).status, 401);
  assert.equal((await confirm(admin, codeOf(await mailing.takeLink('new@example.org')))).status, 409);
});

test('a confirmation link is valid only for the address it was sent to, and resending is limited', async () => {
  const token = await addUser('eva');
  await setEmail(token, 'own@example.org', OLD);
  const code = codeOf(await mailing.takeLink('own@example.org'));
  await setEmail(token, 'mayor@example.org', OLD);
  assert.equal((await confirm(token, code)).status, 422);
  const statuses = [];
  for (let count = 0; count < 4; count += 1) statuses.push((await setEmail(token, 'mayor@example.org')).status);
  assert.deepEqual(statuses, [200, 200, 200, 429]);
});

test('when an admin corrects an address, links sent to the wrong one stop working', async () => {
  await api.signInAs({ handle: 'pia', email: 'typo@example.org' });
  await api.ask('POST', '/v1/accounts/pia/invitation', { token: admin });
  const code = codeOf(await mailing.takeLink('typo@example.org'));
  await api.ask('PATCH', '/v1/accounts/pia', { token: admin, body: { email: 'pia@example.org' } });
  assert.equal((await signIn({ method: 'link', code })).status, 401);
});
