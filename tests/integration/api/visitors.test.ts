import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { SecuritySummary, ClientBlock } from '../../../contracts/api/security.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { setOwnPassword } from '../../../control/identity/accounts/set-password.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { PasswordHasher } from '../../../platform/crypto/password-hashes.ts';
import { ADMIN as ACTOR, valueOf } from '../../../testbed/registry/control.ts';
import { withExtraField } from '../../support/edit-request.ts';
import { eventually } from '../../support/eventually.ts';
import { IngestRegistry } from '../../support/ingest-registry.ts';
import { writeMmdb } from '../../support/mmdb-file.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import { startIngestHere } from '../../support/running-ingest.ts';
import type { Answer } from '../../support/running-api.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { openVisitedApi, type VisitedApi } from '../../support/visited-api.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const PROBER = '203.0.113.10';
const GUESSER = '203.0.113.20';
const LOOPER = '203.0.113.30';
const OFFICE = '203.0.113.40';
const ADMIN = '198.51.100.1';
const PASSWORD = 'a long walk by the sea';

async function securityOf(api: VisitedApi, token: string): Promise<SecuritySummary> {
  const { status, body } = await api.visit(ADMIN, '/v1/security', { token });
  assert.equal(status, 200, JSON.stringify(body));
  return body as unknown as SecuritySummary;
}

async function blocksOf(api: VisitedApi, token: string): Promise<readonly ClientBlock[]> {
  return (await api.visit(ADMIN, '/v1/blocks', { token })).body['items'] as readonly ClientBlock[];
}

const signIn = (email: string, password: string) => ({
  method: 'POST',
  body: { method: 'password', email, password },
});

test('strangers who try things are refused within a minute, an office never, and the sensors of all go on', async () => {
  await using api = await openVisitedApi();
  const { stores, accounts } = api.running;
  const admin = await api.signInAs({ handle: 'ana', role: 'admin' });
  const registry = new IngestRegistry(stores);
  await registry.beginLogs();
  await using ingest = await startIngestHere(stores.server.url, { TELLTALE_INGEST_TRUSTED_PROXIES: '127.0.0.1' });
  const visitors = [PROBER, GUESSER, LOOPER, OFFICE];
  const sensors = visitors.map((_, index) => new SignedDevice(`sensor-${index}`));
  await registry.register(...sensors);

  const looping = await api.signInAs({ handle: 'loop', role: 'viewer' });
  const people: string[] = [];
  for (let index = 0; index < 40; index += 1) people.push(await api.signInAs({ handle: `person-${index}` }));
  const passwords = { ...accounts, passwords: new PasswordHasher() };
  const person = { ...ACTOR, name: 'operator:person-0', via: 'api' } as const;
  valueOf(await setOwnPassword(passwords, person, { password: PASSWORD }, undefined));
  const [, ...others] = people;

  for (let count = 0; count < 40; count += 1) {
    await api.visit(PROBER, `/old-page-${count}.html`);
    await api.visit(GUESSER, '/v1/sessions', signIn('ana', `guess-${count}`));
  }
  for (let count = 0; count < 120; count += 1) await api.visit(LOOPER, '/v1/accounts', { token: looping });
  for (const token of others) {
    await api.visit(OFFICE, '/');
    for (const path of ['/v1/platform', '/v1/alerts', '/v1/devices', '/v1/devices/gone'])
      await api.visit(OFFICE, path, { token });
    // A computer that slept sends an expired token. The total exceeds the 100 rejections that block a stranger, but
    // stays within the burst limit of 150.
    for (let count = 0; count < 3; count += 1) await api.visit(OFFICE, '/v1/alerts', { token: 'x' });
  }
  assert.equal((await api.visit(OFFICE, '/v1/sessions', signIn('person-0', PASSWORD))).status, 201);
  for (let count = 0; count < 12; count += 1) await api.visit(OFFICE, '/v1/sessions', signIn('person-0', 'mistyped'));

  await eventually(async () => {
    const blocked = (await blocksOf(api, admin)).map(({ address, who, reason }) => [address, who, reason]);
    assert.deepEqual(blocked.sort(), [
      [PROBER, null, 'unknown-pages'],
      [GUESSER, null, 'wrong-passwords'],
      [LOOPER, 'operator:loop', 'refused-often'],
    ]);
  }, 60_000);
  await eventually(async () => {
    const { status, body } = await api.visit(PROBER, '/another.html');
    assert.deepEqual([status, body['code']], [403, 'blocked']);
  });
  await eventually(async () => {
    assert.equal((await api.visit(GUESSER, '/v1/sessions', signIn('ana', 'once-more'))).status, 403);
    assert.equal((await api.visit(LOOPER, '/v1/alerts', { token: looping })).status, 403);
  });
  assert.equal((await api.visit(LOOPER, '/v1/alerts', { token: admin })).status, 200, 'others there go on');
  assert.equal((await api.visit(OFFICE, '/v1/alerts', { token: others[7] ?? '' })).status, 200);

  const { anomalies } = await securityOf(api, admin);
  assert.deepEqual(
    anomalies.map(({ kind, address, who, stopped, tried }) => [kind, address, who, stopped, tried]).sort(),
    [
      ['refused-often', LOOPER, 'operator:loop', true, []],
      ['unknown-pages', PROBER, null, true, []],
      ['wrong-passwords', GUESSER, null, true, ['ana']],
    ],
    'one event each',
  );
  // Requests are written down a moment after they were answered.
  await eventually(async () => {
    const { visitors: came } = await securityOf(api, admin);
    const office = came.find(({ address }) => address === OFFICE);
    assert.deepEqual([office?.people_count, office?.people.length, office?.block], [40, 5, null]);
  });

  for (const [index, sensor] of sensors.entries()) {
    const from = visitors[index] ?? '';
    const { status } = await send(ingest.port, withExtraField(sensor.request(), 'X-Forwarded-For', from));
    assert.equal(status, 202, from);
  }
});

test('a load balancer that looks whether the API is there knows no name, and leaves no trace', async () => {
  await using api = await openVisitedApi({ TELLTALE_API_BLOCK_AFTER_REFUSED: '5' });
  const admin = await api.signInAs({ handle: 'ana', role: 'admin' });
  const fields = [['Host', '10.0.0.7:8082'] as const, ['X-Forwarded-For', LOOPER] as const];
  const port = Number(new URL(api.running.url).port);
  const ask = async (target: string) =>
    await send(port, { method: 'GET', target, fields: [...fields, ['Connection', 'close']], body: Buffer.of() });
  for (let count = 0; count < 20; count += 1) {
    for (const path of ['/healthz', '/readyz']) {
      const { status, body } = await ask(path);
      assert.deepEqual([status, body], [200, 'ok\n']);
    }
  }
  assert.equal((await ask('/')).status, 403, 'everything else has a name');
  await eventually(async () => {
    const { body } = await api.visit(ADMIN, `/v1/requests?address=${LOOPER}`, { token: admin });
    assert.deepEqual(
      (body['items'] as readonly { route: string }[]).map(({ route }) => route),
      ['/'],
    );
  });
});

test('who was blocked wrongly comes back by a link, and who is signed in never notices', async () => {
  await using api = await openVisitedApi({ TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES: '5' });
  const admin = await api.signInAs({ handle: 'ana', role: 'admin' });
  for (let count = 0; count < 8; count += 1) await api.visit(PROBER, `/${count}`);
  await eventually(async () => assert.equal((await api.visit(PROBER, '/v1/rules')).status, 403), 60_000);
  const refused = await api.visit(PROBER, '/v1/sessions', signIn('ana', PASSWORD));
  assert.deepEqual([refused.status, refused.body['code']], [403, 'blocked']);
  assert.match(String(refused.body['detail']), /a sign-in link still works/);
  assert.ok(Number(refused.headers.get('retry-after')) > 500);
  assert.equal((await api.visit(PROBER, '/v1/rules', { token: admin })).status, 200);
  assert.equal((await api.visit(PROBER, '/')).status, 200, 'the page is there to use the link');

  const code = await api.running.createLink('ana');
  const link = { method: 'POST', body: { method: 'link', code } };
  assert.equal((await api.visit(PROBER, '/v1/sessions', link)).status, 201);
  await eventually(async () => assert.equal((await api.visit(PROBER, '/v1/rules')).status, 401));
  assert.deepEqual(await blocksOf(api, admin), []);
});

test('operators refuse addresses, networks and countries, but not themselves, and let them in again', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'telltale-places-')), 'places.mmdb');
  writeMmdb(path, { '203.0.113.0/24': { country: 'GT' }, '198.51.100.0/24': { country: 'MX' } });
  await using api = await openVisitedApi({ TELLTALE_API_GEOIP_PATH: path });
  const admin = await api.signInAs({ handle: 'ana', role: 'admin' });
  const block = async (whom: string) =>
    await api.visit(ADMIN, '/v1/blocks', { method: 'POST', token: admin, body: { whom } });
  for (const [whom, code] of [
    [ADMIN, 'schema-invalid'],
    ['198.51.100.0/24', 'schema-invalid'],
    ['0.0.0.0/0', 'network-too-wide'],
    ['nowhere', 'schema-invalid'],
  ] as const) {
    assert.equal((await block(whom)).body['code'], code, whom);
  }
  for (const whom of ['203.0.113.0/24', 'gt']) {
    const { status, body } = await block(whom);
    assert.equal(status, 201, JSON.stringify(body));
    await eventually(async () => assert.equal((await api.visit(PROBER, '/', { token: admin })).status, 403));
    const ended = await api.visit(ADMIN, `/v1/blocks/${String(body['id'])}`, { method: 'DELETE', token: admin });
    assert.equal(ended.status, 204);
    await eventually(async () => assert.equal((await api.visit(PROBER, '/', { token: admin })).status, 200));
  }
});

test('whoever uses an account from a new country is told by mail, and admins by the console', async () => {
  const path = join(mkdtempSync(join(tmpdir(), 'telltale-places-')), 'places.mmdb');
  writeMmdb(path, { '203.0.113.0/24': { country: 'GT' }, '198.51.100.0/24': { country: 'MX' } });
  await using api = await openVisitedApi({ TELLTALE_API_GEOIP_PATH: path });
  const { accounts, stores } = api.running;
  const server = { kind: 'email', id: 'mail', name: 'Mail', host: 'smtp.example.org', from: 'alerts@example.org' };
  valueOf(await addChannel(accounts, ACTOR, newChannelSchema.parse(server)));
  const admin = await api.signInAs({ handle: 'ana', role: 'admin', email: 'ana@example.org' });
  const known = async () =>
    (await stores.database.query<{ country: string }>('SELECT country FROM account_countries ORDER BY first_at')).rows;
  await api.visit(ADMIN, '/v1/rules', { token: admin });
  await eventually(async () => assert.deepEqual(await known(), [{ country: 'MX' }]), 60_000);
  await api.visit('203.0.113.50', '/v1/rules', { token: admin });
  await eventually(async () => assert.equal((await known()).length, 2), 60_000);
  const { rows } = await stores.database.query(`SELECT about FROM deliveries WHERE purpose = 'account'`);
  assert.deepEqual(rows, [{ about: { mail: 'new-country', country: 'GT' } }]);
  const { anomalies } = await securityOf(api, admin);
  assert.deepEqual(
    anomalies.map(({ kind, who, country, before }) => [kind, who, country, before]),
    [['new-country', 'operator:ana', 'GT', ['MX']]],
  );
});

test('an account has an allowance wherever it asks from, and is told of it as devices are', async () => {
  await using api = await openVisitedApi({
    TELLTALE_API_LIMIT_PEOPLE_PER_MIN: '40',
    TELLTALE_API_LIMIT_STRANGERS_PER_MIN: '8',
  });
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  using _frozen = new ManualClock('Date.now');
  const answers: Answer[] = [];
  for (let count = 0; count < 12; count += 1)
    answers.push(await api.visit(`203.0.113.${count}`, '/v1/rules', { token }));
  assert.equal(answers[0]?.headers.get('ratelimit-policy'), '"burst";q=10;w=5');
  assert.match(answers[0].headers.get('ratelimit') ?? '', /^"burst";r=9;t=\d$/);
  assert.equal(answers[0].status, 200);
  const last = answers.at(-1);
  assert.deepEqual([last?.status, last?.body['code'], last?.headers.get('retry-after')], [429, 'quota-exceeded', '1']);
  const strangers = [];
  for (let count = 0; count < 4; count += 1) strangers.push((await api.visit(GUESSER, '/v1/sessions/ways')).status);
  assert.deepEqual(strangers, [200, 200, 429, 429]);
  assert.equal((await api.visit(PROBER, '/v1/sessions/ways')).status, 200, 'another address has its own');
  assert.equal((await api.visit(GUESSER, '/')).status, 200, 'pages are for everybody');
});
