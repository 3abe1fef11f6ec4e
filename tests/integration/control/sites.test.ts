import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { limitInputSchema } from '../../../contracts/api/limits.ts';
import { newEnrolmentTokenSchema } from '../../../contracts/operations/enrolment.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { setDeviceLimits } from '../../../control/alerting/rules/device-limits.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { listDevices } from '../../../control/fleet/devices/device-directory.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { issueEnrolmentToken } from '../../../control/fleet/enrolment/create-enrolment-token.ts';
import { executeRegistryRequest } from '../../../control/fleet/enrolment/execute-registry-request.ts';
import { loadTargetHistory } from '../../../control/fleet/records/target-history.ts';
import { deleteZone } from '../../../control/fleet/zones/delete-zone.ts';
import { listSites } from '../../../control/fleet/zones/list-sites.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import type { DeviceId, DeviceKeyId } from '../../../core/identity/ids.ts';
import { loadRegistryRows, loadRegistryVersions } from '../../../services/worker/project/registry-source.ts';
import { actorWith, ADMIN, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { seededBytes, seededUuid } from '../../support/seeded.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const OF_DEPOT = actorWith({ role: 'operator', zones: ['depot'] });

async function addSites(stores: WorkerStores): Promise<void> {
  const devices = [deviceRegistration('a', { site: 'Depot' }), deviceRegistration('b', { site: 'Shop' })];
  resultOf(await registerDevices(stores, ADMIN, devices));
  assert.deepEqual(resultOf(await saveSite(stores, ADMIN, { id: 'depot', name: 'Depot' })).devices, ['a']);
  resultOf(await saveSite(stores, ADMIN, { id: 'shop', name: 'Shop' }));
}

test('a rename, a move and a deletion each reach the projection and the history of the affected device', async () => {
  await using stores = await openWorkerStores();
  const { database, redis } = stores;
  await addSites(stores);
  const projectedBy = async (change: () => Promise<unknown>) => {
    const { version } = await loadRegistryVersions(database);
    await change();
    const { devices } = await loadRegistryRows(database, version);
    return [...devices.values()].map(({ id, site, zones }) => [id, site, zones]);
  };
  const rename = () => saveSite(stores, ADMIN, { id: 'depot', name: 'Store' });
  assert.deepEqual(await projectedBy(rename), [['a', 'Store', ['depot']]]);
  const taken = refusalOf(await saveSite(stores, ADMIN, { id: 'depot', name: 'Shop' }));
  assert.equal(taken.errors?.[0]?.pointer, '/name');
  const found = await listDevices(stores, ADMIN, { text: 'stor', limit: 10 });
  assert.deepEqual(
    found.devices.map(({ device, site_id: site, zones }) => [device, site, zones]),
    [['a', 'depot', ['depot']]],
  );
  const list = async () =>
    valueOf(await listSites({ database, redis, contacts: new PresenceReader(redis) }, OF_DEPOT, { limit: 10 })).items;
  assert.equal((await list())[0]?.offline, 0, 'it has never connected');
  await database.query(`INSERT INTO metrics (device_id, metric_id, name, unit) VALUES ('a', 1, 'temperature', 'Cel')`);
  assert.deepEqual(await list(), [{ id: 'depot', name: 'Store', devices: 1, offline: 1, alerts: 0 }]);

  assert.deepEqual(await projectedBy(() => updateDevice(stores, ADMIN, 'b', { site: 'Store' })), [
    ['b', 'Store', ['depot']],
  ]);
  resultOf(await updateDevice(stores, ADMIN, 'a', { site: 'Shop' }));
  assert.deepEqual(await projectedBy(() => deleteZone(stores, ADMIN, 'depot')), [['b', 'Store', []]]);
  const historyOf = await loadTargetHistory(database, ['b'], 0);
  const zones = historyOf({ device: 'b', zones: [], tags: [] }).map(({ value }) => value.zones);
  assert.deepEqual(zones, [[], ['shop'], ['depot'], []]);
});

test("a site's id, or its name in another case, is refused as a new label, but an earlier one stays", async () => {
  await using stores = await openWorkerStores();
  resultOf(await registerDevices(stores, ADMIN, [deviceRegistration('old', { site: 'depot' })]));
  await addSites(stores);
  resultOf(await saveSite(stores, ADMIN, { id: 'depot', name: 'Store' }));
  const refusals = [
    refusalOf(await updateDevice(stores, ADMIN, 'a', { site: 'depot' })),
    refusalOf(await registerDevices(stores, ADMIN, [deviceRegistration('c', { site: 'STORE' })])),
    refusalOf(await issueEnrolmentToken(stores, ADMIN, newEnrolmentTokenSchema.parse({ site: 'store' }))),
  ];
  for (const { detail } of refusals) assert.match(detail, /write "Store"/);
  const ofShop = actorWith({ role: 'operator', zones: ['shop'] });
  assert.doesNotMatch(refusalOf(await updateDevice(stores, ofShop, 'b', { site: 'depot' })).detail, /Store/);
  resultOf(await updateDevice(stores, ADMIN, 'old', { site: 'depot', name: 'Old' }));
});

test("an operator moves no device into or out of another's site, and claims none of its ids", async () => {
  await using stores = await openWorkerStores();
  await addSites(stores);
  const issue = (input: object) => issueEnrolmentToken(stores, OF_DEPOT, newEnrolmentTokenSchema.parse(input));
  await stores.database.query(
    `INSERT INTO zones (id, name, area, registry_version)
     VALUES ('world', 'World', ST_Multi(ST_MakeEnvelope(-180, -90, 180, 90, 4326)), 1)`,
  );
  for (const id of ['a', 'b']) resultOf(await updateDevice(stores, ADMIN, id, { lat: 1, lon: 1 }));
  const seesAll = actorWith({ role: 'operator', zones: ['depot', 'world'] });
  const refusals = [
    refusalOf(await updateDevice(stores, seesAll, 'a', { site: 'Shop' })),
    refusalOf(await updateDevice(stores, seesAll, 'b', { site: 'Depot' })),
    refusalOf(await changeDevices(stores, seesAll, ['b'], { action: 'update', site: null })),
    refusalOf(await changeDevices(stores, OF_DEPOT, ['a'], { action: 'update', site: null })),
    refusalOf(
      await registerDevices(stores, seesAll, [deviceRegistration('c', { site: 'Shop', position: { lat: 1, lon: 1 } })]),
    ),
    refusalOf(
      await issueEnrolmentToken(stores, seesAll, newEnrolmentTokenSchema.parse({ site: 'Shop', lat: 1, lon: 1 })),
    ),
    refusalOf(await deleteZone(stores, actorWith({ role: 'admin', zones: ['depot'] }), 'depot')),
  ];
  assert.deepEqual(new Set(refusals.map(({ code }) => code)), new Set(['forbidden']));

  const enrolAfterItIsAdded = async (device: string, site: string) => {
    const { token } = resultOf(await issue({ device, site: 'Depot' }));
    resultOf(
      await registerDevices(stores, ADMIN, [{ ...deviceRegistration(device, { site }), keys: [], apiKeys: [] }]),
    );
    const random = () => seededBytes(32).toString('base64url');
    const outcome = await executeRegistryRequest(stores, {
      kind: 'enrolment',
      id: seededUuid(),
      device: device as DeviceId,
      token: createHash('sha256').update(token).digest('base64url'),
      received_ms: Date.now(),
      key: { id: 'k1' as DeviceKeyId, public_key: seededBytes(65).toString('base64url'), thumbprint: random() },
      api_key: {
        id: seededBytes(6).toString('hex'),
        hash: random(),
        broker_hash: `$7$101$${'A'.repeat(16)}$${'A'.repeat(86)}==`,
      },
    });
    return outcome.state;
  };
  assert.deepEqual(
    [await enrolAfterItIsAdded('theirs', 'Shop'), await enrolAfterItIsAdded('own', 'Depot')],
    ['refused', 'done'],
  );
});

test('a geofence refuses a site, and sites and limits are saved while a process of 0.7.0 runs', async () => {
  await using stores = await openWorkerStores();
  await addSites(stores);
  const fence = {
    kind: 'geofence',
    id: 'fence',
    version: 1,
    headline: 'Left',
    severity: 'Severe',
    scope: {},
    zone: 'depot',
    when: 'outside',
  };
  const fenced = refusalOf(await applyRules(stores, ADMIN, [ruleSchema.parse(fence)]));
  assert.match(fenced.detail, /depot is a site, which has no area/);

  const older = JSON.stringify({ service: 'worker', machine: 'old', version: '0.7.0' });
  await stores.redis.zadd(redisKeys.processes, Date.now() + 60_000, older);
  const limit = limitInputSchema.parse({ metric: 'humidity', site: 'depot', above: 70, unit: '%RH' });
  valueOf(await saveSite(stores, ADMIN, { id: 'barn', name: 'Barn' }));
  valueOf(await setLimit(stores, ADMIN, limit));
  valueOf(await setDeviceLimits(stores, ADMIN, 'a', { metric: 'temperature', range: { min: 2, max: 8 } }));
  const { rows } = await stores.database.query(`SELECT id FROM rules UNION SELECT id FROM zones WHERE id = 'barn'`);
  assert.equal(rows.length, 3);
});
