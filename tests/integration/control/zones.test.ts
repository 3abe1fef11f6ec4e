import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { listAudit } from '../../../control/security/audit/list-audit.ts';
import { importZones } from '../../../control/fleet/zones/import-zones.ts';
import { listZones } from '../../../control/fleet/zones/visible-zones.ts';
import { parseZoneCollection, type ParsedZone } from '../../../core/geo/zone-collection.ts';
import { quorumOf, SOUTH, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { actorWith, ADMIN, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { eventually } from '../../support/eventually.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

/** A square of one degree. */
function draw(id: string, lon: number, lat = 0): readonly ParsedZone[] {
  const corners = [0, 1, 1, 0, 0].map((east, index) => [lon + east, index === 2 || index === 3 ? lat + 1 : lat]);
  const geometry = { type: 'Polygon', coordinates: [corners] };
  const zones = parseZoneCollection({ type: 'Feature', id, properties: { name: id }, geometry }, { fileName: 'zones' });
  assert.ok(zones.ok, 'it is a square');
  return zones.value;
}

test('of two who redraw one zone at once, upon the same version, one is refused; who sees no zone hears of none', async () => {
  await using stores = await openWorkerStores();
  resultOf(await importZones(stores, ADMIN, draw('harbour', 0), new Map([['harbour', 0]])));
  const seen = new Map([['harbour', 1]]);
  const outcomes = await Promise.all([10, 20].map((lon) => importZones(stores, ADMIN, draw('harbour', lon), seen)));
  const codes = outcomes.map((outcome) => (outcome.ok ? 'written' : outcome.error.code)).sort();
  assert.deepEqual(codes, ['version-mismatch', 'written']);
  const [zone] = await listZones(stores, ADMIN);
  assert.deepEqual([zone?.version, zone?.bbox?.[0]], [2, outcomes[0]?.ok === true ? 10 : 20]);
  const [entry] = valueOf(await listAudit(stores, ADMIN, { subject: 'zone:harbour', limit: 1 }));
  assert.deepEqual(
    [Object.hasOwn(entry?.after ?? {}, 'bbox'), Object.hasOwn(entry?.after ?? {}, 'name')],
    [true, false],
  );

  const viewer = actorWith({ role: 'viewer', zones: ['hill'] });
  assert.deepEqual(await listZones(stores, viewer), []);
  const operator = actorWith({ role: 'operator', zones: null });
  assert.equal(refusalOf(await importZones(stores, operator, draw('harbour', 0))).code, 'forbidden');
});

test('a new zone gains the earlier alerts inside it and the earthquakes of its stations, and keeps them', async () => {
  await using stores = await openWorkerStores();
  await using _storing = await startStoringAlerts(stores);
  using log = new TestAlertLog(stores.server.url);
  await storeQuorums(stores.database);
  const offshore = { lat: 15.5, lon: -98.5 };
  await log.append('raised', { ...quorumOf('earthquake', '1-0'), position: offshore, zones: [] });
  await log.append('raised', { subject: 'inside', headline: 'Inside', position: SOUTH, zones: [] });
  await log.append('raised', { subject: 'outside', headline: 'Outside', position: offshore, zones: [] });
  const headlines = async (actor = ADMIN, zone?: string) =>
    valueOf(await listAlerts(stores, actor, { zone, limit: 10 }))
      .items.map(({ headline }) => headline)
      .sort();
  await eventually(async () => assert.equal((await headlines()).length, 3));

  const { changes } = resultOf(await importZones(stores, ADMIN, [...draw('town', -99, 16), ...draw('far', 0)]));
  assert.deepEqual(changes, ['2 earlier alerts in the new area can now be seen there']);
  assert.deepEqual(await headlines(ADMIN, 'town'), ['Earthquake', 'Inside']);
  assert.deepEqual(await headlines(actorWith({ role: 'viewer', zones: ['town'] })), ['Earthquake', 'Inside']);
  assert.deepEqual(await headlines(actorWith({ role: 'viewer', zones: ['far'] })), []);
  assert.deepEqual(resultOf(await importZones(stores, ADMIN, draw('town', 10))).changes, []);
  assert.deepEqual(await headlines(ADMIN, 'town'), ['Earthquake', 'Inside']);
});
