import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { RESTART_SIGNAL } from '../../../platform/lifecycle/supervisor.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { ADMIN } from '../../../testbed/registry/control.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { supervised } from '../../support/supervised.ts';

const LAN = '/v1/network-access/lan';
const ADDRESSES = '/v1/network-access/addresses';
const HOST = { host: '192.168.1.20' };
const NTFY = { address: '192.168.1.30', port: 8080 };

async function protect(api: RunningApi, token: string): Promise<void> {
  await api.ask('PUT', '/v1/me/password', { token, body: { password: 'a long night at the depot' } });
  const { body } = await api.ask('POST', '/v1/me/second-factor', { token });
  const code = new Authenticator(String(body['secret'])).code();
  assert.equal((await api.ask('PUT', '/v1/me/second-factor', { token, body: { code } })).status, 200);
}

async function auditOf(api: RunningApi): Promise<string[]> {
  const { rows } = await api.stores.database.query<{ line: string }>(
    `SELECT concat_ws(' ', actor, action, subject) AS line FROM audit_entries WHERE action ~ '^(address|lan)' ORDER BY seq`,
  );
  return rows.map(({ line }) => line);
}

test('only a global admin with two factors opens LAN access, from the console’s own origin', async () => {
  await using folder = await openScratchFolder(tmpdir(), 'lan-');
  const file = join(folder.path, 'settings.env');
  const written = '# Mine\r\nTELLTALE_LOG_LEVEL=warn';
  await writeFile(file, written);
  await using api = await supervised({ dataFolder: folder.path }, () => openApi());
  await saveSite(api.stores, ADMIN, { id: 'depot', name: 'Depot' });
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  const early = await api.ask('PUT', LAN, { token, body: HOST });
  assert.match(`${early.status} ${String(early.body['detail'])}`, /^403 .*password and two-factor/);
  await protect(api, token);

  const others = [
    { token: await api.signInAs({ handle: 'viewer' }) },
    { token: await api.signInAs({ handle: 'operator', role: 'operator', zones: ['depot'] }) },
    { token: await api.signInAs({ handle: 'site-admin', role: 'admin', zones: ['depot'] }) },
    { token, headers: { origin: 'http://other.example' } },
    { token, headers: { origin: 'http://127.0.0.1:1' } },
  ];
  for (const caller of others) {
    assert.equal((await api.ask('PUT', LAN, { ...caller, body: HOST })).status, 403);
    assert.equal((await api.ask('POST', ADDRESSES, { ...caller, body: NTFY })).status, 403);
  }
  for (const host of ['localhost', '127.0.0.2', 'http://pi', 'pi\nTELLTALE_API_SIGN_UP=open'])
    assert.equal((await api.ask('PUT', LAN, { token, body: { host } })).status, 422, host);
  assert.equal(await readFile(file, 'utf8'), written);

  // The test runner would answer this signal with a diagnostic report.
  process.report.reportOnSignal = false;
  const restart = new Promise((resolve) => process.once(RESTART_SIGNAL, resolve));
  assert.equal((await api.ask('PUT', LAN, { token, body: HOST })).status, 204);
  await restart;
  assert.equal(await readFile(file, 'utf8'), '# Mine\nTELLTALE_LOG_LEVEL=warn\nTELLTALE_DEV_LAN_HOST=192.168.1.20\n');
  assert.deepEqual(await auditOf(api), ['operator:root lan-access.enable lan-access:192.168.1.20']);
});

test('link-local addresses and Telltale’s own ports are refused, and an allowance is audited and undone', async () => {
  await using api = await supervised({ localPorts: [8080], storePorts: [5432] }, () => openApi());
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  // Allowing an address connects to nothing, and no notifier runs here.
  for (const [address, port, reason] of [
    ['169.254.7.7', 80, /link-local/],
    ['::ffff:169.254.7.7', 80, /link-local/],
    ['fe80::1', 80, /link-local/],
    ['0.0.0.0', 2586, /reserved/],
    ['127.0.0.9', 8080, /Telltale's own/],
    ['::1', 8080, /Telltale's own/],
    ['10.1.2.3', 5432, /Telltale's own/],
    ['192.168.1.0/24', 80, /must be an IP address/],
  ] as const) {
    const { status, body } = await api.ask('POST', ADDRESSES, { token, body: { address, port } });
    assert.equal(status, 422, address);
    assert.match(String(body['detail']), reason);
  }
  const listed = async () => (await api.ask('GET', '/v1/network-access', { token })).body['allowed_addresses'];
  for (const body of [NTFY, { ...NTFY, address: `::ffff:${NTFY.address}` }])
    assert.equal((await api.ask('POST', ADDRESSES, { token, body })).status, 204);
  assert.deepEqual(await listed(), [NTFY]);
  assert.equal((await api.ask('DELETE', `${ADDRESSES}/192.168.1.30/8080`, { token })).status, 204);
  assert.deepEqual(await listed(), []);
  assert.deepEqual(await auditOf(api), [
    'operator:root address.add address:192.168.1.30:8080',
    'operator:root address.remove address:192.168.1.30:8080',
  ]);
});

test('a setting from the environment wins, and the response names it', async () => {
  await using api = await supervised({ lanOverride: 'TELLTALE_DEV_LAN_HOST' }, () =>
    openApi({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '10.0.0.0/8' }),
  );
  const token = await api.signInAs({ handle: 'root', role: 'admin' });
  const { body: access } = await api.ask('GET', '/v1/network-access', { token });
  assert.deepEqual([access['lan_override'], access['allowed_networks']], ['TELLTALE_DEV_LAN_HOST', ['10.0.0.0/8']]);
  const refusals = [await api.ask('DELETE', LAN, { token }), await api.ask('POST', ADDRESSES, { token, body: NTFY })];
  assert.deepEqual(
    refusals.map(({ status, body }) => [status, /TELLTALE_\w+/.exec(String(body['detail']))?.[0]]),
    [
      [409, 'TELLTALE_DEV_LAN_HOST'],
      [409, 'TELLTALE_NOTIFIER_ALLOWED_NETWORKS'],
    ],
  );
});
