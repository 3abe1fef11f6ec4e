import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { DeviceListResponse, MapDevice } from '../../../contracts/api/devices.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { ClockOffsetTracker } from '../../../services/worker/clocks/clock-offset-tracker.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';

let api: AskedApi;
/** Changes the fleet as another process does: the API is not told. */
let registry: Registry;
let admin: string;
let north: string;

before(async () => {
  api = await openApi();
  await ObservedRegion.open(api.stores);
  registry = new Registry(api.stores.database);
  admin = await api.grant({ role: 'admin', zones: null });
  north = await api.grant({ role: 'viewer', zones: ['north'] });
});
after(() => api[Symbol.asyncDispose]());

const list = async (token: string, query = '') =>
  (await api.ask({ token, path: `/v1/devices?${query}` })).body as DeviceListResponse;
const listMap = async (token: string, query = '') =>
  (await api.ask({ token, path: `/v1/devices/map?${query}` })).body as PageOf<MapDevice>;
const idsOf = ({ items }: PageOf<MapDevice>): readonly string[] => items.map(({ id }) => id);

async function assertNorthSees(...ids: readonly string[]): Promise<void> {
  const [listed, status] = await Promise.all([list(north), api.ask({ token: north, path: '/v1/platform' })]);
  assert.deepEqual(
    [idsOf(listed), listed.counts.silent, (status.body as SystemStatus).devices.total],
    [ids, ids.length, ids.length],
  );
  assert.deepEqual(idsOf(await listMap(north)), ids);
}

test('the next request reflects a moved device and a redrawn zone', async () => {
  await assertNorthSees('north-1');
  assert.deepEqual([idsOf(await list(admin, 'zone=south')), idsOf(await list(north, 'zone=south'))], [['south-1'], []]);
  await registry.describeDevice('north-1', PLACES.south);
  await assertNorthSees();
  await registry.describeDevice('north-1', PLACES.north);
  await assertNorthSees('north-1');

  const { lat, lon } = PLACES.nowhere;
  const ring = [
    [lon - 1, lat - 1],
    [lon + 1, lat - 1],
    [lon, lat + 1],
    [lon - 1, lat - 1],
  ];
  const body = { name: 'Elsewhere', area: { type: 'Polygon', coordinates: [ring] } };
  assert.equal((await api.ask({ method: 'PUT', path: '/v1/zones/north', token: admin, body })).status, 200);
  await assertNorthSees('nowhere-1');
});

test('a device that has left the zone is not listed even if the snapshot still has it', async () => {
  const [id] = idsOf(await list(north));
  await api.stores.database.query('UPDATE devices SET position = NULL WHERE id = $1', [id]);
  const { items, counts } = await list(north);
  assert.deepEqual([items, counts.silent], [[], 1]);
});

test('maintenance is no longer counted once it has expired', async () => {
  const body = {
    action: 'start-maintenance',
    devices: ['south-1'],
    ends_at: new Date(Date.now() + 3_600_000).toISOString(),
  };
  assert.equal((await api.ask({ method: 'POST', path: '/v1/device-actions', token: admin, body })).status, 200);
  assert.equal((await list(admin)).in_maintenance, 1);
  await api.stores.database.query('UPDATE device_maintenance SET ends_at = starts_at');
  assert.equal((await list(admin)).in_maintenance, undefined);
});

test('a stored clock offset is listed at once', async () => {
  const behind = async () => (await list(admin, 'text=south-1')).items[0]?.behind_ms;
  assert.equal(await behind(), null);
  const clocks = new ClockOffsetTracker(api.stores.database);
  clocks.observe([packOf({ device: 'south-1', readings: [numberReading('x', Date.now() * 1000, 1)] })]);
  await clocks.flush();
  assert.equal(typeof (await behind()), 'number');
});

test('the map continues after a device that has been retired since the previous page', async () => {
  const { next } = await listMap(admin, 'limit=2');
  assert.deepEqual(idsOf(await listMap(admin, `after=${next}`)), ['south-1']);
  await registry.retireDevice('nowhere-1');
  assert.deepEqual(idsOf(await listMap(admin, `after=${next}`)), ['south-1']);
});

test('pages skip no name that JavaScript would sort differently', async () => {
  const names = ['zebra', 'ｚ', '🌋', '🌋'];
  await registry.registerDevices(names.map((_, index) => deviceRegistration(`named-${index}`)));
  for (const [index, name] of names.entries()) await registry.describeDevice(`named-${index}`, { name });
  const seen: string[] = [];
  for (let next: string | null = ''; next !== null;) {
    const page: DeviceListResponse = await list(admin, `text=named&limit=1${next === '' ? '' : `&after=${next}`}`);
    seen.push(...idsOf(page));
    next = page.next;
  }
  assert.deepEqual(seen, ['named-0', 'named-1', 'named-2', 'named-3']);
});
