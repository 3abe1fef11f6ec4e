import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { sendPasswordResetEmail } from '../../../control/identity/accounts/account-email.ts';
import { PLACES } from '../../support/observed-region.ts';
import { openPlatform, type Platform } from './platform.ts';
import { raiseQuake, seedTwoZones } from './two-zones.ts';

let platform: Platform;
let root: string;
let north: string;
before(async () => {
  platform = await openPlatform();
  ({ root, north } = await seedTwoZones(platform));
});
after(async () => await platform[Symbol.asyncDispose]());

async function expect(status: number, token: string, request: string, body?: object) {
  const [method = '', path = ''] = request.split(' ');
  const reply = await platform.api.ask(method, path, { token, body });
  assert.equal(reply.status, status, `${request}: ${JSON.stringify(reply.body)}`);
  return reply.body;
}

/** `north`, with its southern border at another latitude than 18.4. */
const downTo = (lat: number) => ({
  type: 'Polygon',
  coordinates: [
    [
      [-100.1, lat],
      [-98.1, lat],
      [-98.1, 20.4],
      [-100.1, 20.4],
      [-100.1, lat],
    ],
  ],
});

test("sign-in links do not go through a zone admin's mail server", async () => {
  await sendPasswordResetEmail(platform.api.accounts, 'root@example.org');
  await platform.deliver();
  assert.deepEqual(platform.northMail.mails, []);
  assert.deepEqual(
    platform.sharedMail.mails.map(({ recipients }) => recipients),
    [['root@example.org']],
  );
});

test('a queued sign-in link is not sent after its channel gets fixed recipients', async () => {
  const { delivery } = await expect(202, root, 'POST /v1/accounts/root/invitation');
  await expect(200, root, 'PATCH /v1/channels/mail', { to: ['list@example.org'] });
  await platform.deliver();
  await expect(200, root, 'PATCH /v1/channels/mail', { to: [] });
  const { state, reason } = await expect(200, root, `GET /v1/deliveries/${String(delivery)}`);
  assert.deepEqual([state, reason], ['failed', 'sign-in links go only through shared email channels']);
});

test('a zone admin repoints their own channels, and no shared one', async () => {
  const url = `${platform.hooks.url}/elsewhere`;
  await expect(403, north, 'PATCH /v1/channels/mail', { port: platform.northMail.port, password: 'new' });
  await expect(403, north, 'PATCH /v1/channels/siren', { url, token: 'new' });
  await expect(403, north, 'POST /v1/channels', { kind: 'push', name: 'Push', contact: 'mailto:a@example.org' });
  await expect(200, north, 'PATCH /v1/channels/north-hook', { url });
  const { delivery } = await expect(202, north, 'POST /v1/channels/north-hook/test');
  await expect(200, north, `GET /v1/deliveries/${String(delivery)}`);
});

test('a new destination requires the stored credential again, even from a global admin', async () => {
  const url = `${platform.hooks.url}/moved`;
  for (const change of [{ host: 'localhost' }, { port: platform.northMail.port }, { security: 'tls' }]) {
    assert.match(
      String((await expect(422, root, 'PATCH /v1/channels/mail', change))['detail']),
      /^password is required/,
    );
  }
  assert.match(String((await expect(422, root, 'PATCH /v1/channels/siren', { url }))['detail']), /^token is required/);
  await expect(200, root, 'PATCH /v1/channels/mail', { name: 'Renamed', port: platform.sharedMail.port });
  await expect(200, root, 'PATCH /v1/channels/mail', { host: 'localhost', password: 'new' });
  await expect(200, root, 'PATCH /v1/channels/siren', { url, token: null });
});

test("a zone's channel is never part of a wider route", async () => {
  await expect(422, root, 'POST /v1/routes', { id: 'wide', channels: ['north-spare'] });
  await expect(409, root, 'PATCH /v1/channels/siren', { zones: ['north'] });
  await expect(200, root, 'PATCH /v1/channels/north-spare', { zones: null });
  await expect(201, root, 'POST /v1/routes', { id: 'wide', channels: ['north-spare'] });
  await expect(403, north, 'POST /v1/channels/north-spare/secret', {});
});

test('a zone admin sees a route that also serves another zone, but can neither change nor delete it', async () => {
  await expect(201, root, 'POST /v1/routes', { id: 'both', zones: ['north', 'south'], channels: ['siren'] });
  assert.equal((await expect(200, north, 'GET /v1/routes/both'))['read_only'], true);
  await expect(403, north, 'PATCH /v1/routes/both', { disabled: true });
  await expect(403, north, 'DELETE /v1/routes/both');
  await expect(204, root, 'DELETE /v1/routes/both');
});

test('cancelling an earthquake requires its origin and all its votes', async () => {
  const cancel = async (status: number, token: string, id: string) =>
    await expect(status, token, `POST /v1/alerts/${id}/cancellation`, { reason: 'A lorry.' });
  const local = { voters: ['north-1'], zones: ['north'] };
  const both = await platform.api.signInAs({ handle: 'regional', role: 'operator', zones: ['north', 'south'] });
  for (const quake of [
    { origin: PLACES.south },
    { origin: PLACES.north },
    { ...local, origin: PLACES.south },
    { voters: ['north-1'], origin: PLACES.north },
  ]) {
    const id = await raiseQuake(platform, quake);
    await cancel(403, north, id);
    await cancel(200, both, id);
  }
  await cancel(200, north, await raiseQuake(platform, { ...local, origin: { lat: 19.4, lon: -101 } }));
  await platform.succeed(root, 'PUT /v1/zones/country', { name: 'Country', area: downTo(10) });
  await cancel(200, north, await raiseQuake(platform, { ...local, zones: ['country', 'north'], origin: PLACES.north }));
});

test('a token that a zone admin created for somebody does not grow with that account', async () => {
  const { secret } = await expect(201, north, 'POST /v1/tokens', { name: 'planted', account: 'northerner' });
  await expect(200, root, 'PATCH /v1/accounts/northerner', { zones: null });
  await expect(200, String(secret), 'GET /v1/devices/north-1');
  await expect(404, String(secret), 'GET /v1/devices/canary-device');
});

test('an admin who loses a zone cannot regain it with an earlier invitation', async () => {
  const token = await platform.api.signInAs({ handle: 'demoted', role: 'admin' });
  const lost = await expect(201, token, 'POST /v1/invitations', { role: 'admin', zones: ['south'] });
  const kept = await expect(201, token, 'POST /v1/invitations', { role: 'admin', zones: ['north'] });
  await expect(200, root, 'PATCH /v1/accounts/demoted', { zones: ['north'] });
  const person = { handle: 'again', password: 'a long walk by the sea' };
  await expect(401, token, 'POST /v1/accounts/join', { ...person, code: lost['code'] });
  await expect(201, token, 'POST /v1/accounts/join', { ...person, code: kept['code'] });
});

test('a shared rule shows only the mutes of own devices', async () => {
  const { definition, read_only: isReadOnly } = await expect(200, north, 'GET /v1/rules/shared-rule');
  const { mutes } = definition as { mutes: { devices: string[] }[] };
  assert.deepEqual([mutes.map(({ devices }) => devices), isReadOnly], [[['north-1']], true]);
});

test('a zone admin can shrink their zone, but not enlarge or recreate it', async () => {
  await expect(403, north, 'PUT /v1/zones/north', { name: 'North', area: downTo(16) });
  await expect(403, north, 'POST /v1/zones/imports', {
    name: 'north.geojson',
    content: btoa(JSON.stringify(downTo(16))),
  });
  await expect(200, north, 'PUT /v1/zones/north', { name: 'North', area: downTo(18.399_999) });
  const { rows } = await platform.api.stores.database.query(
    `SELECT ST_YMin(area) AS lat FROM zones WHERE id = 'north'`,
  );
  assert.deepEqual(rows, [{ lat: 18.4 }], 'a rounding error is clipped');
  await expect(200, north, 'PUT /v1/zones/north', { name: 'North', area: downTo(19) });

  await platform.succeed(root, 'PUT /v1/zones/town', { name: 'Town', area: downTo(20) });
  const town = await platform.api.signInAs({ handle: 'mayor', role: 'admin', zones: ['town'] });
  await expect(200, town, 'DELETE /v1/zones/town');
  await expect(403, town, 'PUT /v1/zones/town', { name: 'Town', area: downTo(16) });
});

const northRule = (id: string, scope: object) => ({
  id,
  kind: 'threshold',
  headline: 'High',
  severity: 'Minor',
  when: 'above',
  limit: 10,
  clear_limit: 5,
  scope: { metrics: ['x'], ...scope },
});

test('a rule that names an unknown or foreign device is refused alike, and nothing changes', async () => {
  const before = await expect(200, root, 'GET /v1/rules');
  for (const scope of [{}, { zones: ['north'] }]) {
    for (const own of [[], ['north-1']]) {
      const replies = new Set<string>();
      for (const device of ['north-typo', 'canary-device']) {
        const rule = (id: string) => northRule(id, { ...scope, devices: [...own, device] });
        for (const { errors } of [
          await expect(422, north, 'PUT /v1/rules/north-rule', rule('north-rule')),
          await expect(422, north, 'POST /v1/rules', rule('new-rule')),
          await expect(200, north, 'POST /v1/rules/checks', rule('new-rule')),
        ])
          replies.add(JSON.stringify(errors).replace(device, 'ID'));
      }
      assert.deepEqual([...replies], ['[{"pointer":"/scope/devices","detail":"no such device in your zones: ID"}]']);
    }
  }
  for (const zone of ['south', 'north-typo']) {
    const rule = northRule('north-rule', { zones: [zone], devices: ['north-1'] });
    await expect(403, north, 'PUT /v1/rules/north-rule', rule);
  }
  assert.deepEqual(await expect(200, root, 'GET /v1/rules'), before);
});

test('a zone admin is told that quorum rules need access to all zones', async () => {
  await expect(201, north, 'POST /v1/rules', { ...northRule('north-trigger', { zones: ['north'] }), emits: 'trigger' });
  const quorum = {
    id: 'north-quake',
    kind: 'quorum',
    headline: 'Earthquake',
    severity: 'Severe',
    triggers: ['north-trigger'],
    k: 2,
    within_m: 40_000,
    window_s: 1,
  };
  const { detail } = await expect(403, north, 'POST /v1/rules', quorum);
  assert.match(String(detail), /quorum rules need access to all zones.*global admin/);
});

test('a mute without a duration says that one is required', async () => {
  const { detail } = await expect(422, north, 'POST /v1/rules/north-rule/mutes', {});
  assert.match(String(detail), /for_s is required/);
});
