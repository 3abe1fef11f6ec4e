import assert from 'node:assert/strict';
import { request } from 'node:http';
import { after, before, test } from 'node:test';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { median } from '../../../testbed/report/statistics.ts';
import { expectOk, openApi, operator, type Answer, type RunningApi } from '../../support/running-api.ts';
import { ManualClock } from '../../support/manual-clock.ts';

let api: RunningApi;
before(async () => {
  api = await openApi({ TELLTALE_API_SIGN_INS_PER_MINUTE: '5' });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const PASSWORD = 'a long walk by the sea';
const origin = (): { origin: string } => ({ origin: api.url });
const cookieOf = ({ headers }: Answer): string => headers.getSetCookie()[0]?.split(';')[0] ?? '';

async function signInWithPassword(email: string, password: string): Promise<Answer> {
  return await api.ask('POST', '/v1/sessions', { body: { method: 'password', email, password } });
}

async function addWithPassword(handle: string): Promise<string> {
  const token = await api.signInAs({ handle, email: `${handle}@example.org` });
  const set = await api.ask('PUT', '/v1/me/password', { token, body: { password: PASSWORD } });
  assert.equal(set.status, 204, JSON.stringify(set.body));
  return token;
}

test('a link signs in once, and the token says who it is', async () => {
  const token = await api.signInAs({ handle: 'maria', name: 'María' });
  const me = await api.ask('GET', '/v1/me', { token });
  assert.equal(me.status, 200);
  assert.equal(me.body['handle'], 'maria');
  assert.equal(me.body['zones'], null);
  assert.equal(me.body['has_password'], false);
});

test('a link that was used is refused', async () => {
  await api.signInAs({ handle: 'once' });
  const { value: link } = expectOk(await createSignInLink(api.accounts, operator, 'once'));
  const signIn = async () => await api.ask('POST', '/v1/sessions', { body: { method: 'link', code: link.code } });
  const both = await Promise.all([signIn(), signIn()]);
  assert.deepEqual(both.map(({ status }) => status).sort(), [201, 401]);
  const again = await signIn();
  assert.equal(again.status, 401);
  assert.match(String(again.body['detail']), /telltale accounts link/);
});

test('a password signs in by e-mail address or handle, whatever its case', async () => {
  await addWithPassword('anna');
  for (const name of ['anna@example.org', ' Anna@Example.ORG ', 'anna']) {
    assert.equal((await signInWithPassword(name, PASSWORD)).status, 201, name);
  }
});

test('a wrong password and an unknown name are answered alike', async () => {
  await addWithPassword('bela');
  const [wrong, unknown] = [await signInWithPassword('bela', 'wrong'), await signInWithPassword('nobody', 'wrong')];
  assert.equal(wrong.status, 401);
  assert.deepEqual(wrong.body, unknown.body);
});

test('after five wrong passwords that address waits for that account alone', async () => {
  await addWithPassword('carla');
  await addWithPassword('david');
  for (let count = 0; count < 5; count += 1) assert.equal((await signInWithPassword('carla', 'wrong')).status, 401);
  const refused = await signInWithPassword('carla', PASSWORD);
  assert.equal(refused.status, 429);
  assert.ok(Number(refused.headers.get('retry-after')) > 50);
  assert.equal((await signInWithPassword('david', PASSWORD)).status, 201);
});

test('a hundred wrong passwords keep out who sends them, and not the owner elsewhere', async () => {
  await addWithPassword('wanted');
  const statuses = new Set<number>();
  for (let count = 0; count < 100; count += 1) statuses.add((await signInWithPassword('wanted', 'wrong')).status);
  assert.deepEqual([...statuses], [401, 429]);
  assert.equal(await signInFrom('127.0.0.2', 'wanted'), 201);
});

test('who asks for an unknown name waits as long as for a known one', async () => {
  await addWithPassword('known');
  // Of the processor, which has nothing but the password to do: a clock also sees other tests.
  const took: Record<string, number[]> = { known: [], unknown: [] };
  for (let round = 0; round < 90; round += 1) {
    // The two take turns at going first.
    const attempts = round % 2 === 0 ? Object.entries(took) : Object.entries(took).reverse();
    for (const [place, [kind, times]] of attempts.entries()) {
      // Each attempt from an address of its own, so that none has to wait.
      const before = process.cpuUsage();
      assert.equal(await signInFrom(`127.0.${place + 1}.${round + 1}`, kind, 'wrong'), 401);
      const { user, system } = process.cpuUsage(before);
      times.push((user + system) / 1000);
    }
  }
  // A core's speed changes with the load on its neighbour, so each attempt is compared with the one next to it.
  const ratio = median(took['known']!.map((known, round) => took['unknown']![round]! / known));
  assert.ok(Math.abs(ratio - 1) < 0.1, `an unknown name takes ${ratio.toFixed(2)} times as long`);
});

test('twenty refreshes at once get one successor, and none ends the session', async () => {
  await api.signInAs({ handle: 'tabs' });
  const signedIn = await api.signInByLink('tabs', 'browser');
  const headers = { ...origin(), cookie: cookieOf(signedIn) };
  const body = { secret: signedIn.body['secret'] };
  const refreshed = await Promise.all(
    Array.from({ length: 20 }, async () => await api.ask('POST', '/v1/sessions/refresh', { headers, body })),
  );
  assert.deepEqual(new Set(refreshed.map(({ status }) => status)), new Set([200]));
  for (const { headers: replied } of refreshed)
    assert.match(replied.getSetCookie().join(), /=\S{40,}; Max-Age=2592000;/);
  const successors = new Set(refreshed.map(cookieOf));
  assert.equal(successors.size, 1);
  assert.ok(!successors.has(headers.cookie));
});

test('two tabs that share a cookie stay signed in over fifty expiries', async () => {
  await api.signInAs({ handle: 'expiries' });
  const signedIn = await api.signInByLink('expiries', 'browser');
  const body = { secret: signedIn.body['secret'] };
  let cookie = cookieOf(signedIn);
  const refresh = async (): Promise<void> => {
    const answer = await api.ask('POST', '/v1/sessions/refresh', { headers: { ...origin(), cookie }, body });
    assert.equal(answer.status, 200, JSON.stringify(answer.body));
    cookie = cookieOf(answer);
  };
  for (let expiry = 0; expiry < 50; expiry += 1) await Promise.all([refresh(), refresh()]);
});

test('an old refresh token that comes back later ends the session', async () => {
  await api.signInAs({ handle: 'theft' });
  const first = String((await api.signInByLink('theft')).body['refresh_token']);
  const second = await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token: first } });
  assert.equal(second.status, 200);
  await api.stores.database.query(`UPDATE sessions SET replaced_at_ms = '{1000}' WHERE generation = 1`);
  const stolen = await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token: first } });
  assert.equal(stolen.body['code'], 'session-stolen');
  const next = { refresh_token: second.body['refresh_token'] };
  assert.equal((await api.ask('POST', '/v1/sessions/refresh', { body: next })).status, 401);
  const { rows } = await api.stores.database.query('SELECT kind, actor FROM security_events');
  assert.deepEqual(rows, [{ kind: 'session-stolen', actor: 'api' }]);
});

test('scripts cannot read the cookie, and beyond this machine it travels encrypted', async () => {
  await api.signInAs({ handle: 'here' });
  const attributesOf = ({ headers }: Answer): readonly string[] =>
    headers.getSetCookie()[0]?.split('; ').slice(2) ?? [];
  const local = ['Path=/v1/sessions', 'HttpOnly', 'SameSite=Strict'];
  assert.deepEqual(attributesOf(await api.signInByLink('here', 'browser')), local);
  await using everywhere = await openApi({ TELLTALE_API_PUBLIC_URL: 'https://telltale.example.org' });
  await everywhere.signInAs({ handle: 'there' });
  assert.deepEqual(attributesOf(await everywhere.signInByLink('there', 'browser')), [...local, 'Secure']);
});

test('a cookie alone authorises nothing', async () => {
  await api.signInAs({ handle: 'cookie' });
  const signedIn = await api.signInByLink('cookie', 'browser');
  const cookie = cookieOf(signedIn);
  const secret = String(signedIn.body['secret']);
  const cases: [Record<string, string>, unknown, number][] = [
    [{ cookie, ...origin() }, { secret: 'x'.repeat(43) }, 401],
    [{ cookie }, { secret }, 403],
    [{ cookie, origin: 'http://127.0.0.1:1' }, { secret }, 403],
    [{ cookie, ...origin(), 'content-type': 'text/plain' }, JSON.stringify({ secret }), 403],
    [{ cookie, ...origin() }, { refresh_token: cookie.split('=')[1] }, 401],
  ];
  for (const [headers, body, status] of cases) {
    const answer = await api.ask('POST', '/v1/sessions/refresh', { headers, body });
    assert.equal(answer.status, status, JSON.stringify([headers, answer.body]));
  }
  assert.equal((await api.ask('GET', '/v1/me', { headers: { cookie, ...origin() } })).status, 401);
});

test('whoever is disabled is out within five seconds, and cannot refresh', async () => {
  const token = await api.signInAs({ handle: 'leaving' });
  const refreshToken = (await api.signInByLink('leaving')).body['refresh_token'];
  assert.equal((await api.ask('GET', '/v1/me', { token })).status, 200);
  expectOk(await changeAccount(api.accounts, operator, 'leaving', { disabled: true }));
  const refreshed = await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token: refreshToken } });
  assert.equal(refreshed.status, 401);
  using clock = new ManualClock('performance.now');
  clock.advance(5000);
  assert.equal((await api.ask('GET', '/v1/me', { token })).status, 401);
});

test('whoever may do less does no more within five seconds', async () => {
  const token = await api.signInAs({ handle: 'lowered', role: 'operator' });
  const write = async () => (await api.ask('POST', '/v1/demo/quakes', { token })).status;
  assert.equal(await write(), 404);
  expectOk(await changeAccount(api.accounts, operator, 'lowered', { role: 'viewer' }));
  using clock = new ManualClock('performance.now');
  clock.advance(5000);
  assert.equal(await write(), 403);
});

test('signing out ends this session, or all of them', async () => {
  const [first, second] = [await api.signInAs({ handle: 'two' }), await api.signInByLink('two')];
  assert.equal((await api.ask('DELETE', '/v1/sessions/current', { token: first })).status, 204);
  assert.equal((await api.ask('GET', '/v1/me', { token: first })).status, 401);
  const token = String(second.body['access_token']);
  assert.equal((await api.ask('GET', '/v1/me', { token })).status, 200);
  assert.equal((await api.ask('DELETE', '/v1/sessions', { token })).status, 204);
  const body = { refresh_token: second.body['refresh_token'] };
  assert.equal((await api.ask('POST', '/v1/sessions/refresh', { body })).status, 401);
});

test('only this machine is served without a public address', async () => {
  for (const headers of [{ host: 'evil.example' }, { 'x-forwarded-for': '192.0.2.1' }]) {
    const response = await rawStatus(headers);
    assert.equal(response, 403, JSON.stringify(headers));
  }
  assert.equal(await rawStatus({}), 401);
});

/** From another address of this machine. */
async function signInFrom(localAddress: string, email: string, password = PASSWORD): Promise<number | undefined> {
  return await new Promise((resolve, reject) => {
    const headers = { 'content-type': 'application/json' };
    request(`${api.url}/v1/sessions`, { method: 'POST', headers, localAddress }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on('error', reject)
      .end(JSON.stringify({ method: 'password', email, password }));
  });
}

/** `fetch` sets `Host` by itself. */
async function rawStatus(headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  return await new Promise((resolve, reject) => {
    request(`${api.url}/v1/me`, { headers }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on('error', reject)
      .end();
  });
}
