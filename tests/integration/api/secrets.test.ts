import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { decodeProtectedHeader, SignJWT } from 'jose';
import { WebSocket } from 'ws';
import { once } from 'node:events';
import type { DeviceImportResult } from '../../../contracts/api/device-files.ts';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { readJwksFile } from '../../../platform/crypto/jwks-file.ts';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi, type Answer, type RunningApi } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { plantSecret } from '../../support/secrets.ts';
import { readDatabase, readRedis } from '../../support/stored-text.ts';

const folder = mkdtempSync(join(tmpdir(), 'telltale-tokens-'));
let api: RunningApi;
before(async () => {
  api = await openApi({ TELLTALE_API_TOKENS_DIR: folder });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const PASSWORD = 'a secret walk by the sea';
const EMAIL = 'secret.person@example.org';

test('what is secret is in no store, no log and no refusal', async () => {
  const token = await api.signInAs({ handle: 'secretive', email: EMAIL, role: 'operator' });
  const answers: Answer[] = [];
  const ask = async (method: string, path: string, body?: object, headers = {}): Promise<Record<string, unknown>> => {
    const answer = await api.ask(method, path, { token, headers, ...(body !== undefined && { body }) });
    answers.push(answer);
    return answer.body;
  };
  const secrets = [PASSWORD, EMAIL, token];
  await ask('PUT', '/v1/me/password', { password: PASSWORD });
  await ask('PUT', '/v1/me/password', { current: `${PASSWORD}!`, password: 'short' });
  const signedIn = await ask('POST', '/v1/sessions', { method: 'password', email: EMAIL, password: PASSWORD });
  await ask('POST', '/v1/sessions', { method: 'password', email: EMAIL, password: `${PASSWORD}?` });
  await ask('POST', '/v1/sessions/refresh', { refresh_token: `${String(signedIn['refresh_token'])}x` });
  const link = await api.createLink('secretive');
  await ask('POST', '/v1/sessions', { method: 'link', code: link, extra: true });
  const machine = await ask('POST', '/v1/tokens', { name: 'export' }, { 'idempotency-key': 'once' });
  const device = await ask('POST', '/v1/devices', { id: 'dev-1' }, { 'idempotency-key': 'twice' });
  const alerts = await ask('POST', '/v1/sessions/alerts-token');
  secrets.push(
    ...[signedIn['access_token'], signedIn['refresh_token'], link, machine['secret'], device['enrolment_token']].map(
      String,
    ),
    String(alerts['token']),
  );
  secrets.push(...(await makeMore(token)));
  assert.ok(secrets.every((secret) => secret.length > 12 && secret !== 'undefined'));
  // The log is looked at when the API has ended.
  secrets.forEach(plantSecret);
  const places = {
    database: await readDatabase(api.stores.database),
    redis: await readRedis(api.stores.redis),
    refusals: JSON.stringify(answers.filter(({ status }) => status >= 400).map(({ body }) => body)),
  };
  assert.ok(places.database.includes('secretive') && places.refusals.includes('unauthorized'));
  for (const [place, text] of Object.entries(places)) {
    for (const secret of secrets) assert.ok(!text.includes(secret), `${place} has ${secret}`);
  }
});

/** Of a second factor, a webhook and an import. */
async function makeMore(token: string): Promise<readonly string[]> {
  const { body: made } = await api.ask('POST', '/v1/me/second-factor', { token });
  const authenticator = new Authenticator(String(made['secret']));
  const code = { code: authenticator.code() };
  const { body: enabled } = await api.ask('PUT', '/v1/me/second-factor', { token, body: code });
  const bytes = Buffer.from(authenticator.secret);
  const factor = [String(made['secret']), ...(['hex', 'base64', 'base64url'] as const).map((as) => bytes.toString(as))];

  const admin = await api.signInAs({ handle: 'root', role: 'admin' });
  const webhook = { kind: 'webhook', name: 'Siren', url: 'https://siren.example.org/a-path-that-only-we-know' };
  const { body: channel } = await api.ask('POST', '/v1/channels', { token: admin, body: webhook });

  await using _jobs = await runJobs(api);
  const file = { name: 'devices.csv', content: Buffer.from('id\nimported-1').toString('base64') };
  const started = await api.ask('POST', '/v1/devices/imports', { token, body: file });
  const imported = await eventually(async () => {
    const { result } = (await api.ask('GET', `/v1/jobs/${String(started.body['id'])}`, { token })).body;
    assert.ok(result, 'the import is not done');
    return result as DeviceImportResult;
  });
  return [
    ...factor,
    ...(enabled['recovery_codes'] as string[]),
    ...[String(channel['secret']), 'a-path-that-only-we-know', imported.tokens[0]?.token ?? ''],
  ];
}

/** Whether something opens each door. */
async function tryDoors(secret: string): Promise<readonly string[]> {
  const api_ = await api.ask('GET', '/v1/platform', { token: secret });
  const refresh = await api.ask('POST', '/v1/sessions/refresh', { body: { refresh_token: secret.slice(0, 200) } });
  const link = await api.ask('POST', '/v1/sessions', { body: { method: 'link', code: secret.slice(0, 200) } });
  const socket = new WebSocket(`${api.url.replace('http', 'ws')}/ws/alerts`, [
    ALERT_STREAM_SUBPROTOCOL,
    `bearer.${secret}`,
  ]);
  socket.on('error', () => undefined);
  const [, response] = (await once(socket, 'unexpected-response')) as [unknown, { statusCode?: number }];
  socket.terminate();
  const opened = { api: api_.status, refresh: refresh.status, link: link.status, alerts: response.statusCode };
  return Object.entries(opened).flatMap(([door, status]) => (status === 401 ? [] : [`${door} ${status}`]));
}

test('each kind of token opens its own door alone', async () => {
  const token = await api.signInAs({ handle: 'doors' });
  const refreshToken = String((await api.signInByLink('doors')).body['refresh_token']);
  const alertsToken = String((await api.ask('POST', '/v1/sessions/alerts-token', { token })).body['token']);
  const machine = String((await api.ask('POST', '/v1/tokens', { token, body: { name: 'export' } })).body['secret']);
  assert.deepEqual(await tryDoors(token), ['api 200']);
  assert.deepEqual(await tryDoors(machine), ['api 200']);
  assert.deepEqual(await tryDoors(refreshToken), ['refresh 200']);
  assert.deepEqual(await tryDoors(await api.createLink('doors')), ['link 201']);
  const factor = await api.ask('POST', '/v1/me/second-factor', { token });
  const code = new Authenticator(String(factor.body['secret'])).code();
  assert.equal((await api.ask('PUT', '/v1/me/second-factor', { token, body: { code } })).status, 200);
  const half = await api.signInByLink('doors');
  assert.equal(half.body['code'], 'second-factor-needed');
  assert.deepEqual(await tryDoors(String(half.body['challenge'])), []);
  // There is no broadcaster behind the API here.
  assert.deepEqual(await tryDoors(alertsToken), ['alerts 503']);
});

test('tokens that others have signed, or that are over, open nothing', async () => {
  const token = await api.signInAs({ handle: 'forged' });
  const { privateKey, jwksPath } = await loadOrCreateSigningKeys(folder, false);
  const { kid = '' } = decodeProtectedHeader(token);
  const [, payload = ''] = token.split('.');
  const claims = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { sub: string; aud: string; exp: number };
  const sign = async (header: { alg: string; kid: string }, key: Parameters<SignJWT['sign']>[0], exp = claims.exp) =>
    await new SignJWT({ ...claims, exp }).setProtectedHeader(header).sign(key);
  const publicKey = new TextEncoder().encode(JSON.stringify(readJwksFile(jwksPath).keys[0]));
  const other = await loadOrCreateSigningKeys(mkdtempSync(join(tmpdir(), 'telltale-tokens-')), false);
  const good = await sign({ alg: 'ES256', kid }, privateKey);
  assert.deepEqual(await tryDoors(good), ['api 200']);
  const forged = {
    unsigned: `${Buffer.from(JSON.stringify({ alg: 'none', kid })).toString('base64url')}.${payload}.`,
    'signed with the public key': await sign({ alg: 'HS256', kid }, publicKey),
    'of another key': await sign({ alg: 'ES256', kid }, other.privateKey),
    'of a key that nobody knows': await sign({ alg: 'ES256', kid: 'unknown' }, privateKey),
    over: await sign({ alg: 'ES256', kid }, privateKey, Math.floor(Date.now() / 1000) - 60),
  };
  for (const [what, text] of Object.entries(forged)) assert.deepEqual(await tryDoors(text), [], what);
});
