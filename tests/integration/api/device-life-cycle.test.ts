import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { z } from 'zod';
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
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { openApi, type ApiRequest, type AskedApi } from '../../support/asked-api.ts';
import { createDetecting, describeTransitions, projectRule } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { createProjector, projectNow } from '../../support/projecting.ts';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { muteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { ADMIN, resultOf } from '../../../testbed/registry/control.ts';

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

test('`retired: false` restores a retired device, and enables no other', async () => {
  const { id } = await add({ name: 'Restored' });
  const path = `/v1/devices/${id}`;
  const stateAfter = async (body: object) => {
    const { state, retired_at: retiredAt } = deviceSchema.parse(await ask({ method: 'PATCH', path, body }));
    return { isDisabled: state === 'disabled', retiredAt };
  };
  await ask({ method: 'DELETE', path });
  assert.deepEqual(await stateAfter({ retired: false }), { isDisabled: false, retiredAt: null });
  await ask({ method: 'DELETE', path });
  assert.deepEqual(await stateAfter({ retired: false, disabled: true }), { isDisabled: true, retiredAt: null });
  assert.deepEqual(await stateAfter({ retired: false }), { isDisabled: true, retiredAt: null });
});

describe('a change that leaves a value unwatched', () => {
  const FRIDGE = '/v1/devices/fridge';
  const square = (west: number) => ({
    type: 'Polygon',
    coordinates: [
      [
        [west, 0],
        [west + 1, 0],
        [west + 1, 1],
        [west, 1],
        [west, 0],
      ],
    ],
  });
  const point = (lon: number) => ({ type: 'Point', coordinates: [lon, 0.5] });
  const START = { site: 'Pantry', tags: ['damp'], status: 'Actual', position: point(20.5) };

  async function warningsOf(request: ApiRequest, status = 200): Promise<string> {
    const { warnings = [] } = z.object({ warnings: z.array(z.string()).optional() }).parse(await ask(request, status));
    return warnings.join('\n');
  }
  const patch = (body: object, more = {}) => warningsOf({ method: 'PATCH', path: FRIDGE, body, ...more });
  const setLimit = (body: object) => ask({ method: 'PUT', path: '/v1/limits', body });
  const drawYard = (west: number) =>
    warningsOf({ method: 'PUT', path: '/v1/zones/yard', body: { name: 'Yard', area: square(west) } });

  before(async () => {
    for (const name of ['Pantry', 'Attic']) {
      await ask({ method: 'PUT', path: `/v1/sites/${name.toLowerCase()}`, body: { name } });
    }
    await drawYard(20);
    for (const name of ['Fridge', 'Larder']) await add({ name, ...START });
    await api.stores.database.query(
      `INSERT INTO metrics (device_id, metric_id, name, unit) SELECT device, metric.* FROM unnest('{fridge,larder}'::text[]) device,
         (VALUES (1, 'chill', 'Cel'), (2, 'damp', '%RH'), (3, 'wind', 'm/s')) metric`,
    );
    await setLimit({ metric: 'chill', site: 'pantry', above: 8, unit: 'Cel' });
    await setLimit({ offline: true, site: 'pantry' });
    await new Registry(api.stores.database).applyRules([
      thresholdRule({ id: 'fire', status: 'Actual', scope: { metrics: ['chill'] }, unit: 'Cel' }),
      thresholdRule({ id: 'damp', status: 'Actual', scope: { metrics: ['damp'], tags: ['damp'] } }),
      thresholdRule({ id: 'wind', status: 'Actual', scope: { metrics: ['wind'], zones: ['yard'] }, unit: 'm/s' }),
    ]);
  });

  test('names the device, the value and the cause, and undoing it gives no warning', async () => {
    for (const [body, expected] of [
      [{ site: 'Pantri' }, /^"Pantri" is only a label.+"Pantry"\?\nFridge: no limit applies to chill .+ site or zone/],
      [{ site: null }, /\nFridge: the offline switch no longer applies, because the site/],
      [{ tags: [] }, /^Fridge: no rule watches damp any more, because the tags [^\n]+$/],
      [{ position: point(30) }, /^Fridge: no rule watches wind any more, because the site or zone [^\n]+$/],
      [{ status: 'Test' }, /^Fridge: no rule watches chill any more, because only the status Actual/],
      [{ owner: 'Ana' }, /^$/],
    ] as const) {
      assert.match(await patch(body), expected);
      assert.equal(await patch(START), '');
    }
    const spanish = await patch({ site: 'Pantri' }, { headers: { 'accept-language': 'es-MX,en' } });
    assert.match(spanish, /^«Pantri» es solo una etiqueta.+\nFridge: ya no se aplica ningún límite a chill/);
    await patch(START);
  });

  test('is also a bulk action, a redrawn zone, a corrected unit, or a label for a new device', async () => {
    const body = { action: 'update', devices: ['fridge', 'larder'], remove_tags: ['damp'] };
    assert.match(await warningsOf({ method: 'POST', path: '/v1/device-actions', body }), /^Fridge, Larder: .+ damp/);
    const correction = { method: 'PUT', path: `${FRIDGE}/metrics/wind/unit`, body: { unit: 'm' } } as const;
    assert.match(await warningsOf(correction), /^Fridge: no rule watches wind any more, because the new unit/);
    assert.match(await drawYard(40), /^Larder: no rule watches wind/);
    for (const [path, named] of [
      ['/v1/devices', { name: 'Freezer' }],
      ['/v1/enrolment-tokens', {}],
    ] as const) {
      assert.match(await warningsOf({ method: 'POST', path, body: { ...named, site: 'Atic' } }, 201), /only a label/);
    }
  });

  test('suggests no site that the caller cannot see', async () => {
    const token = await api.grant({ role: 'operator', zones: ['pantry', 'yard'] });
    assert.doesNotMatch(await patch({ site: 'Atic', position: point(40.5) }, { token }), /Attic/);
    await patch(START);
  });

  test('is narrowing a rule, or coming under one that is muted', async () => {
    const narrowed = thresholdRule({ id: 'damp', status: 'Actual', scope: { metrics: ['damp'], devices: ['larder'] } });
    const { warnings } = resultOf(await applyRules(api.stores, ADMIN, [narrowed]));
    assert.match(JSON.stringify(warnings), /Fridge: no rule watches damp any more/);
    await setLimit({ metric: 'damp', site: 'attic', above: 70 });
    resultOf(await muteRule(api.stores, ADMIN, 'limit-damp-attic', { for_s: 600 }));
    const muted = /Fridge: the limit or rule that now watches damp is muted/;
    assert.match(await patch({ site: 'Attic' }), muted);
    const enable = (enabled: boolean) =>
      warningsOf({ method: 'PATCH', path: '/v1/rules/limit-damp-attic', body: { enabled } });
    await enable(false);
    assert.match(await enable(true), muted);
    await patch(START);
  });

  test('is removing a limit that nothing replaces, but not stopping a rule or a device', async () => {
    const disable = (rule: string) =>
      warningsOf({ method: 'PATCH', path: `/v1/rules/${rule}`, body: { enabled: false } });
    await setLimit({ metric: 'chill', device: 'fridge', above: 5 });
    assert.equal(await disable('fire'), '');
    assert.equal(await warningsOf({ method: 'DELETE', path: '/v1/rules/limit-chill-fridge' }), '');
    assert.equal(await patch({ disabled: true }), '');
    const removed = await warningsOf({ method: 'DELETE', path: '/v1/rules/limit-chill-pantry' });
    assert.match(removed, /^Larder: no rule watches chill any more, because a limit or rule has changed/);
  });
});
