import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { migrationsDirectory } from '../../../platform/postgres/migration-files.ts';
import { ageSessions } from '../../support/age-sessions.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { runTelltale } from '../../support/command-line.ts';
import { startIdentityProvider, type ProviderUsers } from '../../support/identity-provider.ts';
import { openApi, type Answer, type RunningApi } from '../../support/running-api.ts';

const PASSWORD = 'a long walk by the sea';

/** Entra ID sends no `email_verified`, and the optional `xms_edov` only in the ID token. */
function entra(name: string, more: object = {}) {
  const email = `${name}@example.org`;
  return {
    ver: '2.0',
    tid: 'tenant',
    oid: name,
    name,
    preferred_username: email,
    email,
    userinfo: { name, email },
    ...more,
  };
}

function authentik(name: string) {
  return {
    email: `${name}@example.org`,
    email_verified: false,
    name,
    preferred_username: name,
    nickname: name,
    groups: ['staff'],
  };
}

const verified = (name: string) => ({ email: `${name}@example.org`, email_verified: true });

const USERS: ProviderUsers = {
  ana: { ...verified('Ana'), name: 'Ana' },
  nobody: verified('nobody'),
  mallory: authentik('victim'),
  'mallory-entra': entra('victim'),
  'mallory-edov': entra('victim', { xms_edov: false }),
  'mallory-text': { ...verified('victim'), email_verified: 'false' },
  'mallory-mixed': { ...verified('mallory'), userinfo: { email: 'victim@example.org' } },
  'domain-verified': entra('domain-verified', { xms_edov: true }),
  'true-as-text': { ...verified('true-as-text'), email_verified: 'true' },
  'userinfo-down': { ...verified('userinfo-down'), userinfo: 'fails' },
  'userinfo-only': { userinfo: verified('userinfo-only') },
  'entra-linked': entra('entra-linked'),
  'entra-invited': entra('entra-invited'),
  'authentik-linked': authentik('authentik-linked'),
  'authentik-invited': authentik('authentik-invited'),
  predecessor: verified('office'),
  successor: verified('office'),
  shift: verified('shift'),
  mayor: verified('mayor'),
};

let api: RunningApi;
let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
let admin: string;
before(async () => {
  provider = await startIdentityProvider(USERS);
  api = await openApi(provider.settings);
  admin = await api.signInAs({ handle: 'root', role: 'admin' });
});
after(async () => {
  provider[Symbol.dispose]();
  await api[Symbol.asyncDispose]();
});

/** A browser, as far as redirects, cookies and the two forms of the provider go. */
class Visitor {
  readonly #cookies = new Map<string, string>();
  readonly #api: RunningApi;
  #start: string;

  constructor(target = api) {
    this.#api = target;
    this.#start = `${target.url}/v1/sessions/provider`;
  }

  /** Starts a flow that links or joins, instead of a plain sign-in. */
  async begin(path: string, request: { token?: string; body: object }): Promise<this> {
    const { status, headers, body } = await this.#api.ask('POST', path, request);
    assert.equal(status, 200, JSON.stringify(body));
    this.#saveCookies(headers);
    this.#start = String(body['url']);
    return this;
  }

  /** Completes the flow and returns where the API redirects to. */
  async logIn(login: string): Promise<string> {
    return await arrive(this, await this.untilCallback(login));
  }

  async open(url: string, form?: Readonly<Record<string, string>>): Promise<Response> {
    const cookie = [...this.#cookies].map(([name, value]) => `${name}=${value}`).join('; ');
    const response = await fetch(url, {
      redirect: 'manual',
      headers: { cookie },
      ...(form !== undefined && { method: 'POST', body: new URLSearchParams(form) }),
    });
    this.#saveCookies(response.headers);
    return response;
  }

  #saveCookies(headers: Headers): void {
    for (const line of headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (value === '') this.#cookies.delete(name);
      else this.#cookies.set(name, value);
    }
  }

  /**
   * Signs in at the provider.
   *
   * @param changes to what the API has the browser ask for there
   * @returns the address at which the API is asked with its answer
   */
  async untilCallback(login: string, changes: Readonly<Record<string, string>> = {}): Promise<string> {
    let at = this.#start;
    for (let steps = 0; steps < 12; steps += 1) {
      const response = await this.open(at);
      const next = response.headers.get('location');
      if (next !== null) {
        const to = new URL(next, at);
        for (const [name, value] of Object.entries(changes)) {
          if (to.searchParams.has(name)) to.searchParams.set(name, value);
        }
        at = to.href;
        if (at.startsWith(`${this.#api.url}/v1/sessions/provider/callback`)) return at;
        continue;
      }
      const [, prompt = ''] = /name="prompt" value="(\w+)"/.exec(await response.text()) ?? [];
      const answered = await this.open(at, prompt === 'login' ? { prompt, login, password: 'any' } : { prompt });
      at = new URL(answered.headers.get('location') ?? '', at).href;
    }
    throw new Error(`the provider does not send ${login} back from ${at}`);
  }
}

async function arrive(visitor: Visitor, callback: string): Promise<string> {
  return (await visitor.open(callback)).headers.get('location') ?? '';
}

async function redeem(location: string): Promise<Answer> {
  return await api.ask('POST', '/v1/sessions', { body: { method: 'link', code: location.replace('/#welcome=', '') } });
}

async function invite(): Promise<unknown> {
  return (await api.ask('POST', '/v1/invitations', { token: admin, body: { role: 'operator', zones: null } })).body[
    'code'
  ];
}

async function signInBy(location: string): Promise<Record<string, unknown>> {
  const session = await redeem(location);
  assert.equal(session.status, 201, location);
  return (await api.ask('GET', '/v1/me', { token: String(session.body['access_token']) })).body;
}

test('whoever the provider knows signs in by the e-mail address that it has verified', async () => {
  await api.signInAs({ handle: 'ana', email: 'ana@example.org', role: 'operator' });
  const visitor = new Visitor();
  const callback = await visitor.untilCallback('ana');
  const me = await signInBy(await arrive(visitor, callback));
  assert.deepEqual([me['handle'], me['role']], ['ana', 'operator']);
  assert.equal(await arrive(visitor, callback), '/sign-in?refused=not-begun', 'the same answer again');
});

test('an address that the provider has not verified takes over nothing, and strangers stay outside', async () => {
  await api.signInAs({ handle: 'victim', email: 'victim@example.org', role: 'admin' });
  for (const login of ['nobody', ...Object.keys(USERS).filter((name) => name.startsWith('mallory'))]) {
    const visitor = new Visitor();
    assert.equal(await arrive(visitor, await visitor.untilCallback(login)), '/sign-in?refused=unknown', login);
  }
  assert.match(api.log, /no account has its email address/);
  assert.match(api.log, /the provider sent no verified email address/);
});

test('an answer counts only for the browser that has asked, with its own state, issuer and code', async () => {
  const visitor = new Visitor();
  const callback = new URL(await visitor.untilCallback('ana'));
  assert.equal(await arrive(new Visitor(), callback.href), '/sign-in?refused=not-begun');
  for (const [name, value] of [
    ['state', 'another'],
    ['iss', 'http://127.0.0.1:1'],
    ['code', 'another'],
  ] as const) {
    const own = new Visitor();
    const wrong = new URL(await own.untilCallback('ana'));
    wrong.searchParams.set(name, value);
    assert.equal(await arrive(own, wrong.href), '/sign-in?refused=not-proved', name);
  }
  // What the provider answers then was asked for by somebody else.
  for (const changes of [{ nonce: 'another' }, { code_challenge: 'a'.repeat(43) }]) {
    const own = new Visitor();
    const answered = await own.untilCallback('ana', changes);
    assert.equal(await arrive(own, answered), '/sign-in?refused=not-proved', JSON.stringify(changes));
  }
  // A code that somebody else has got: its verifier is in the other browser.
  const other = new Visitor();
  const begun = new URL(await other.untilCallback('nobody'));
  begun.searchParams.set('code', callback.searchParams.get('code') ?? '');
  assert.equal(await arrive(other, begun.href), '/sign-in?refused=not-proved');
});

for (const handle of ['domain-verified', 'true-as-text', 'userinfo-down', 'userinfo-only']) {
  test(`a verified address is matched: ${handle}`, async () => {
    await api.signInAs({ handle, email: `${handle}@example.org` });
    assert.equal((await signInBy(await new Visitor().logIn(handle)))['handle'], handle);
  });
}

for (const kind of ['entra', 'authentik']) {
  test(`${kind} claims: a signed-in user links and unlinks the identity, with the password`, async () => {
    const handle = `${kind}-linked`;
    const token = await api.signInAs({ handle });
    await api.ask('PUT', '/v1/me/password', { token, body: { password: PASSWORD } });
    assert.equal((await api.ask('POST', '/v1/me/sso', { token, body: {} })).status, 422);
    const body = { current: PASSWORD };
    const visitor = await new Visitor().begin('/v1/me/sso', { token, body });
    assert.equal(await visitor.logIn(handle), '/settings/profile');
    const me = await signInBy(await new Visitor().logIn(handle));
    assert.deepEqual(
      [me['handle'], me['has_sso'], me['email'], me['reauthentication']],
      [handle, true, null, 'password'],
    );

    const other = await new Visitor().begin('/v1/me/sso', { token: admin, body: {} });
    assert.equal(await other.logIn(handle), '/settings/profile?refused=identity-in-use');

    assert.equal((await api.ask('DELETE', '/v1/me/sso', { token, body: {} })).status, 422);
    assert.equal((await api.ask('DELETE', '/v1/me/sso', { token, body })).status, 204);
    assert.equal(await new Visitor().logIn(handle), '/sign-in?refused=unknown');
  });

  test(`${kind} claims: an invitation creates one account, whose address stays unconfirmed`, async () => {
    const handle = `${kind}-invited`;
    const code = await invite();
    const taken = await api.ask('POST', '/v1/accounts/join/sso', { body: { code, handle: 'root' } });
    assert.equal(taken.body['code'], 'account-exists');
    const first = await new Visitor().begin('/v1/accounts/join/sso', { body: { code, handle } });
    const second = await new Visitor().begin('/v1/accounts/join/sso', { body: { code, handle: 'second' } });
    const me = await signInBy(await first.logIn(handle));
    assert.deepEqual(
      [me['handle'], me['role'], me['email'], me['pending_email']],
      [handle, 'operator', null, `${handle}@example.org`],
    );
    assert.equal(await second.logIn('nobody'), '/sign-in?refused=invitation-invalid');
    const token = String((await redeem(await new Visitor().logIn(handle))).body['access_token']);
    assert.match(String((await api.ask('DELETE', '/v1/me/sso', { token, body: {} })).body['detail']), /set a password/);
  });
}

test('linking fails if the session ends before the provider responds', async () => {
  const token = await api.signInAs({ handle: 'gone' });
  const visitor = await new Visitor().begin('/v1/me/sso', { token, body: {} });
  await api.ask('DELETE', '/v1/sessions', { token });
  assert.equal(await visitor.logIn('nobody'), '/settings/profile?refused=not-begun');
});

test('entering somebody else’s address does not capture their identity', async () => {
  const body = { code: await invite(), handle: 'squatter', password: PASSWORD, email: 'mayor@example.org' };
  assert.equal((await api.ask('POST', '/v1/accounts/join', { body })).status, 201);
  assert.equal(await new Visitor().logIn('mayor'), '/sign-in?refused=unknown');
  await api.signInAs({ handle: 'mayor', email: 'mayor@example.org' });
  assert.equal((await signInBy(await new Visitor().logIn('mayor')))['handle'], 'mayor');
});

test('a reassigned address opens a linked account only after an admin has unlinked it', async () => {
  await api.signInAs({ handle: 'office', email: 'office@example.org' });
  const { refresh_token } = (await redeem(await new Visitor().logIn('predecessor'))).body;
  assert.equal(await new Visitor().logIn('successor'), '/sign-in?refused=unknown');
  const settings = { DATABASE_URL: api.stores.databaseUrl, TELLTALE_API_KEY_RING: api.keyRing };
  assert.equal((await runTelltale(['accounts', 'set', 'office', '--no-sso'], settings)).code, 0);
  assert.equal((await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token } })).status, 401);
  assert.equal((await signInBy(await new Visitor().logIn('successor')))['handle'], 'office');
});

test('provider sessions end after 12 hours despite refreshes, also behind a second factor', async () => {
  const token = await api.signInAs({ handle: 'shift', email: 'shift@example.org' });
  let sessions = [await api.signInByLink('shift'), await redeem(await new Visitor().logIn('shift'))];
  const authenticator = new Authenticator(
    String((await api.ask('POST', '/v1/me/second-factor', { token })).body['secret']),
  );
  await api.ask('PUT', '/v1/me/second-factor', { token, body: { code: authenticator.code() } });
  const { challenge } = (await redeem(await new Visitor().logIn('shift'))).body;
  sessions.push(
    await api.ask('POST', '/v1/sessions', { body: { method: 'code', challenge, code: authenticator.nextCode() } }),
  );
  const refreshAfter = async (interval: string): Promise<readonly number[]> => {
    await ageSessions(api.stores.database, 'shift', interval);
    sessions = await Promise.all(
      sessions.map(({ body: { refresh_token } }) =>
        api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token } }),
      ),
    );
    return sessions.map(({ status }) => status);
  };
  assert.deepEqual(await refreshAfter('11 hours'), [200, 200, 200]);
  const accessToken = String(sessions[1]?.body['access_token']);
  assert.deepEqual(await refreshAfter('61 minutes'), [200, 401, 401]);
  assert.equal((await api.ask('GET', '/v1/me', { token: accessToken })).status, 401);
});

test('the migration limits browser sessions that an earlier release may have opened through a provider', async () => {
  await using upgraded = await openApi();
  const { database } = upgraded.stores;
  for (const handle of ['linked', 'unlinked']) {
    await upgraded.signInAs({ handle });
    await upgraded.signInByLink(handle, 'browser');
  }
  await database.query(
    `INSERT INTO account_identities (issuer, subject, account_id) SELECT 'issuer', handle, id FROM accounts WHERE handle = 'linked'`,
  );
  const [up, down] = readFileSync(join(migrationsDirectory(), '0045_sign_in.sql'), 'utf8').split('-- Down Migration');
  await database.query(`${down}${up}`);
  const { rows } = await database.query(
    `SELECT handle, client, round(extract(epoch FROM max_expires_at - now()) / 3600)::int AS hours
     FROM sessions JOIN accounts a ON a.id = account_id WHERE max_expires_at IS NOT NULL`,
  );
  assert.deepEqual(rows, [{ handle: 'linked', client: 'browser', hours: 12 }]);
});

test('a provider that accepts only Basic client authentication works, even with an unusable name', async () => {
  using basic = await startIdentityProvider({ ana: { name: '' } }, 'client_secret_basic');
  await using other = await openApi({ ...basic.settings, TELLTALE_API_SIGN_UP: 'open' });
  assert.match(await new Visitor(other).logIn('ana'), /^\/#welcome=/);
});
