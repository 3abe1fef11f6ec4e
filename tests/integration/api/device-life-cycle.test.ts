import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import {
  addDeviceResponseSchema,
  deviceListResponseSchema,
  deviceSchema,
  type Device,
} from '../../../contracts/api/devices.ts';
import { maintenancePeriodsSchema } from '../../../contracts/api/maintenance.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readDeviceStates } from '../../../control/system/health/read-device-states.ts';
import { devicePathSegment, RESERVED_DEVICE_IDS } from '../../../core/identity/derive-device-id.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { openApi, type ApiRequest, type AskedApi } from '../../support/asked-api.ts';
import { createDetecting, describeTransitions, projectRule } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';

let api: AskedApi;
let admin: string;
let projector: ReturnType<typeof createProjector>;

before(async () => {
  api = await openApi();
  admin = await api.grant({ role: 'admin', zones: null });
  projector = createProjector(api.stores);
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

/** Projects while the request runs, because changes wait for the projection. */
async function ask(request: ApiRequest, status = 200): Promise<unknown> {
  const pending = { isDone: false };
  const asked = api.ask({ token: admin, ...request }).finally(() => (pending.isDone = true));
  while (!pending.isDone) await projectNow(api.stores, projector);
  const reply = await asked;
  assert.equal(reply.status, status, JSON.stringify(reply.body));
  return reply.body;
}

const add = async (body: object): Promise<Device> =>
  addDeviceResponseSchema.parse(await ask({ method: 'POST', path: '/v1/devices', body }, 201)).device;
const act = (body: object, status = 200) => ask({ method: 'POST', path: '/v1/device-actions', body }, status);
const load = async (id: string): Promise<Device> => deviceSchema.parse(await ask({ path: `/v1/devices/${id}` }));
const inHours = (hours: number): string => new Date(Date.now() + hours * 3_600_000).toISOString();

test('a device is added by name, and its position, site and owner are edited and cleared without a new key', async () => {
  const [first, second] = [await add({ name: 'Cámara 2' }), await add({ name: 'Cámara 2' })];
  assert.deepEqual([first.id, second.id, first.position], ['camara-2', 'camara-2-2', null]);
  const position = { type: 'Point', coordinates: [13.093, 42.793] };
  for (const body of [
    { position, site: 'Cellar', owner: 'Ana' },
    { position: null, site: null, owner: null },
  ]) {
    const edited = deviceSchema.parse(await ask({ method: 'PATCH', path: '/v1/devices/camara-2', body }));
    assert.deepEqual(
      [{ position: edited.position, site: edited.site, owner: edited.owner }, edited.api_keys],
      [body, []],
    );
  }
});

test('every route name below /devices is reserved, and a device that already has such an id is reachable', async () => {
  const consolePaths = readFileSync('console/app/pages.tsx', 'utf8').matchAll(/path: '([^']+)'/g);
  const paths = [...(await api.routes()).map(({ path }) => path), ...Array.from(consolePaths, ([, path = '']) => path)];
  const names = new Set(paths.flatMap((path) => /^(?:\/v1)?\/devices\/([\w.-]+)/.exec(path)?.[1] ?? []));
  assert.deepEqual([...names].sort(), [...RESERVED_DEVICE_IDS].sort());
  for (const id of ['.', '..', '~map', ...names]) await ask({ method: 'POST', path: '/v1/devices', body: { id } }, 422);
  for (const id of names) {
    await api.stores.database.query('INSERT INTO devices (id, registry_version) VALUES ($1, 1)', [id]);
    assert.equal((await load(devicePathSegment(id))).id, id);
  }
});

test('a bulk action changes all devices or none, and lists those that it changed', async () => {
  for (const id of ['bulk-1', 'bulk-2']) await add({ id, tags: ['old', 'cold'] });
  const devices = ['bulk-1', 'bulk-2'];
  await act({ action: 'disable', devices: [...devices, 'no-such'] }, 404);
  assert.deepEqual(await act({ action: 'disable', devices: ['bulk-1'] }), { changed: ['bulk-1'] });
  assert.deepEqual(await act({ action: 'enable', devices }), { changed: ['bulk-1'] });
  await act({ action: 'update', devices, site: 'Cellar', add_tags: ['new'], remove_tags: ['old'] });
  const { site, tags } = await load('bulk-2');
  assert.deepEqual([site, tags], ['Cellar', ['cold', 'new']]);
  assert.deepEqual(await act({ action: 'retire', devices }), { changed: devices });
  await act({ action: 'enable', devices }, 409);
});

test('maintenance ends an alert, is listed, and gives way to a new alert when it is ended', async () => {
  const { redis } = api.stores;
  const devices = [(await add({ name: 'Fridge 1' })).id];
  const { loop, view } = createDetecting({ reader: api.stores.openRedis('test-detect'), redis });
  const expectTransitions = async (...expected: string[]): Promise<void> => {
    await projectRule(redis, thresholdRule());
    view.clear();
    await eventually(async () => {
      await loop.pass(EVERY_SHARD);
      assert.deepEqual(await describeTransitions(redis), expected);
    });
  };
  const sendWarm = () =>
    appendPack(redis, { device: 'fridge-1', readings: [numberReading('x', Date.now() * 1000, 20)] });
  await sendWarm();
  await expectTransitions('raised fridge-1 1');

  for (const hours of [-1, 31 * 24]) await act({ action: 'start-maintenance', devices, ends_at: inHours(hours) }, 422);
  await act({ action: 'start-maintenance', devices, ends_at: inHours(1), note: 'Defrosting' });
  const endsAt = inHours(2);
  await act({ action: 'start-maintenance', devices, ends_at: endsAt });
  await sendWarm();
  await expectTransitions('raised fridge-1 1', 'cancelled fridge-1 2');
  const listed = deviceListResponseSchema.parse(await ask({ path: '/v1/devices?maintenance=true' }));
  assert.deepEqual(
    [listed.in_maintenance, listed.items.map(({ id, maintenance }) => [id, maintenance?.ends_at, maintenance?.note])],
    [1, [['fridge-1', endsAt, 'Defrosting']]],
  );
  assert.equal((await readDeviceStates(redis, new Map(), [])).isInMaintenance('fridge-1'), true);

  await act({ action: 'end-maintenance', devices });
  await expectTransitions('raised fridge-1 1', 'cancelled fridge-1 2', 'raised fridge-1 1');
  assert.equal((await load('fridge-1')).maintenance, undefined);
  const { items } = maintenancePeriodsSchema.parse(await ask({ path: '/v1/maintenance-periods?device=fridge-1' }));
  assert.deepEqual(
    items.map(({ ends_at: at }) => Date.parse(at) <= Date.now()),
    [true],
  );
  assert.deepEqual(await redis.hkeys(redisKeys.maintenance), ['fridge-1']);
});
