import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Authenticator, CODE_STEP_MS } from '../../support/authenticator.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { openApi, type Answer, type RunningApi } from '../../support/running-api.ts';

let api: RunningApi;
before(async () => {
  api = await openApi();
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const PASSWORD = 'a long walk by the sea';

interface Guarded {
  readonly token: string;
  readonly authenticator: Authenticator;
  readonly recoveryCodes: readonly string[];
}

async function guard(handle: string): Promise<Guarded> {
  const token = await api.signInAs({ handle });
  await api.ask('PUT', '/v1/me/password', { token, body: { password: PASSWORD } });
  const { body: made } = await api.ask('POST', '/v1/me/second-factor', { token });
  const authenticator = new Authenticator(String(made['secret']));
  const enabled = await api.ask('PUT', '/v1/me/second-factor', { token, body: { code: authenticator.code() } });
  assert.equal(enabled.status, 200, JSON.stringify(enabled.body));
  return { token, authenticator, recoveryCodes: enabled.body['recovery_codes'] as string[] };
}

const signIn = async (body: object): Promise<Answer> => await api.ask('POST', '/v1/sessions', { body });

async function challengeOf(email: string): Promise<string> {
  const half = await signIn({ method: 'password', email, password: PASSWORD });
  assert.deepEqual([half.status, half.body['code']], [401, 'second-factor-needed']);
  return String(half.body['challenge']);
}

const signInByCode = async (challenge: string, code: string): Promise<Answer> =>
  await signIn({ method: 'code', challenge, code });

test('a password is half, and a code of the authenticator signs in once', async () => {
  using clock = new ManualClock('Date.now');
  const { authenticator } = await guard('tomi');
  const challenge = await challengeOf('tomi');
  // The code that has enabled it does not sign in.
  assert.equal((await signInByCode(challenge, authenticator.code())).status, 401);
  clock.advance(CODE_STEP_MS);
  const code = authenticator.code();
  const answers = await Promise.all(Array.from({ length: 10 }, async () => await signInByCode(challenge, code)));
  assert.equal(answers.filter(({ status }) => status === 201).length, 1);
  const late = await signInByCode(challenge, authenticator.codeAt(Date.now() + 3 * CODE_STEP_MS));
  assert.equal(late.body['code'], 'code-wrong');
  assert.match(String(late.body['detail']), new RegExp(`It is ${new Date(Date.now()).toISOString()} here`));
  assert.equal((await signInByCode(challenge, authenticator.nextCode())).status, 201);
});

test('a recovery code signs in once, and a link does not replace the second factor', async () => {
  const { recoveryCodes } = await guard('rita');
  assert.equal(recoveryCodes.length, 10);
  const half = await api.signInByLink('rita');
  assert.equal(half.body['code'], 'second-factor-needed');
  const challenge = String(half.body['challenge']);
  const [code = ''] = recoveryCodes;
  assert.equal((await signInByCode(challenge, code.toUpperCase().replaceAll('-', ' '))).status, 201);
  assert.equal((await signInByCode(challenge, code)).status, 401);
});

test('who is half signed in opens nothing else', async () => {
  const { authenticator } = await guard('half');
  const challenge = await challengeOf('half');
  assert.equal((await api.ask('GET', '/v1/me', { token: challenge })).status, 401);
  assert.equal((await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token: challenge } })).status, 401);
  assert.equal((await signIn({ method: 'link', code: challenge })).status, 401);
  const [kind, account = '', by, ends = '', proof] = challenge.split('_');
  const later = [kind, account, by, String(Number(ends) + 1), proof].join('_');
  assert.equal((await signInByCode(later, authenticator.nextCode())).status, 401);
});

test('switching it off takes a code, and an admin can for who has lost all', async () => {
  const { token } = await guard('lost');
  const path = '/v1/me/second-factor';
  assert.equal((await api.ask('DELETE', path, { token, body: { code: '123' } })).status, 401);
  const admin = await api.signInAs({ handle: 'root', role: 'admin' });
  const seen = await api.ask('GET', '/v1/accounts/lost', { token: admin });
  assert.equal(seen.body['has_second_factor'], true);
  const reset = await api.ask('PATCH', '/v1/accounts/lost', { token: admin, body: { second_factor: false } });
  assert.equal(reset.body['has_second_factor'], false);
  assert.equal((await signIn({ method: 'password', email: 'lost', password: PASSWORD })).status, 201);
  const own = await guard('off');
  const off = await api.ask('DELETE', path, { token: own.token, body: { code: own.authenticator.nextCode() } });
  assert.equal(off.status, 204);
});
