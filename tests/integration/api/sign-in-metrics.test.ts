import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { SSO_CALLBACK_PATH } from '../../../services/api/identity/sessions/oidc-sign-in-flow.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi } from '../../support/running-api.ts';

async function open(settings: Readonly<Record<string, string>> = {}) {
  const port = String(await findFreePort());
  const api = await openApi({ TELLTALE_API_ADMIN_PORT: port, ...settings }, { 'count sessions': 50 });
  /** The values of a metric, by its first label. */
  const scrape = async (metric: string) => {
    const response = await fetch(`http://127.0.0.1:${port}/metrics`);
    assert.equal(response.status, 200);
    const samples = (await response.text()).matchAll(new RegExp(`^${metric}\\{\\w+="(.+?)".*\\} (\\d+)$`, 'gm'));
    return Object.fromEntries([...samples].map(([, label = '', value]) => [label, Number(value)]));
  };
  return Object.assign(api, { scrape });
}

test('failed sign-ins are counted by reason', async () => {
  await using api = await open({
    TELLTALE_API_SIGN_INS_PER_MINUTE: '2',
    TELLTALE_API_OIDC_ISSUER: `http://127.0.0.1:${await findFreePort()}`,
  });
  await api.signInAs({ handle: 'ana' });
  const password = { method: 'password', email: 'ana', password: 'not her password' };
  const link = { method: 'link', code: await api.createLink('ana') };
  const code = { method: 'code', challenge: 'expired', code: '123456' };
  for (const body of [password, password, password, link, link, code]) await api.ask('POST', '/v1/sessions', { body });
  await api.ask('POST', '/v1/sessions', { body: link, headers: { origin: 'https://other.example' } });
  await fetch(`${api.url}${SSO_CALLBACK_PATH}`, { redirect: 'manual' });
  await api.ask('GET', '/v1/me');
  assert.deepEqual(await api.scrape('api_sign_in_failures_total'), {
    password: 2,
    'rate-limited': 1,
    link: 1,
    code: 1,
    blocked: 1,
    sso: 1,
  });
});

test('active sessions are counted, and a scrape neither waits for the database nor fails with it', async () => {
  await using api = await open();
  const untilSessions = (expected: object) =>
    eventually(async () => assert.deepEqual(await api.scrape('api_sessions'), expected));
  const token = await api.signInAs({ handle: 'ana' });
  await api.signInByLink('ana', 'browser');
  await untilSessions({ browser: 1, script: 1 });
  await api.ask('DELETE', '/v1/sessions/current', { token });
  await untilSessions({ browser: 1, script: 0 });

  const { database } = api.stores;
  const client = await database.connect();
  try {
    await client.query('BEGIN; LOCK sessions');
    await eventually(async () => {
      const waiting = await client.query(`SELECT FROM pg_locks WHERE relation = 'sessions'::regclass AND NOT granted`);
      assert.notEqual(waiting.rowCount, 0);
    });
    assert.deepEqual(await api.scrape('api_sessions'), { browser: 1, script: 0 });
    await client.query('ALTER TABLE sessions RENAME TO unreadable; COMMIT');
    await untilSessions({});
  } finally {
    await client.query('ROLLBACK; ALTER TABLE IF EXISTS unreadable RENAME TO sessions');
    client.release();
  }
  await untilSessions({ browser: 1, script: 0 });
});
