import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAudit } from '../../../control/security/audit/list-audit.ts';
import { importZones } from '../../../control/fleet/zones/import-zones.ts';
import { listZones } from '../../../control/fleet/zones/visible-zones.ts';
import { parseZoneCollection, type ParsedZone } from '../../../core/geo/zone-collection.ts';
import { actorWith, ADMIN, refusalOf, resultOf, valueOf } from '../../support/control.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

/** A square of one degree. */
function draw(id: string, lon: number): readonly ParsedZone[] {
  const corners = [0, 1, 1, 0, 0].map((east, index) => [lon + east, index === 2 || index === 3 ? 1 : 0]);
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
  assert.deepEqual([zone?.version, zone?.bbox[0]], [2, outcomes[0]?.ok === true ? 10 : 20]);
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
