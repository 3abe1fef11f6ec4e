import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SystemStatus, SystemProblem } from '../../../contracts/api/platform.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { quorumRule } from '../../support/associating.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';

async function troublesOf(api: AskedApi, zones: readonly string[] | null): Promise<readonly SystemProblem[]> {
  const { status, body } = await api.ask({ path: '/v1/troubles', token: await api.grant({ role: 'viewer', zones }) });
  assert.equal(status, 200, JSON.stringify(body));
  return (body as { items: readonly SystemProblem[] }).items;
}

const pack = (device: string, agoMs: number) => {
  const receivedUs = (Date.now() - agoMs) * 1000;
  return { device, receivedUs, readings: [numberReading('x', receivedUs, 1)] };
};

test('a silent zone says what it costs: how much later an earthquake there is noticed, or that none is', async () => {
  await using api = await openApi();
  const wave = { fast_m_s: 6000, slow_m_s: 3500, depths_m: [10_000] };
  const rules = [
    thresholdRule({ id: 'shaken', emits: 'trigger' }),
    quorumRule({ k: 2, within_m: 150_000, wave, clear_after_s: 60 }),
  ];
  const region = await ObservedRegion.open(api.stores, rules);
  const at = (north: number) => ({ lat: PLACES.north.lat + north, lon: PLACES.north.lon });
  const added = [0.1, 0.9].map((north) => deviceRegistration(`north-${north}`, { position: at(north) }));
  await new Registry(api.stores.database).registerDevices(added);
  await region.project();
  // Its reporting interval is learned from two messages.
  await region.send(pack('north-0.1', 610_000));
  await region.send(pack('north-1', 0), pack('north-0.9', 0), pack('nowhere-1', 0), pack('north-0.1', 600_000));
  await region.send(pack('south-1', 3_600_000));

  const troubles = await troublesOf(api, null);
  assert.deepEqual(
    troubles.map(
      (trouble) =>
        trouble.kind === 'silent-devices' && [trouble.zone?.id, trouble.silent, trouble.total, trouble.unnoticed],
    ),
    [
      ['south', 1, 1, true],
      ['north', 1, 3, false],
    ],
  );
  const [, north] = troubles;
  assert.ok(north?.kind === 'silent-devices');
  // The second device is 89 km away and not 11: by a wave of 6 km/s and from 10 km below.
  assert.ok(Math.abs((north.delay_s ?? 0) - (89.5 - 14.9) / 6) < 0.3, String(north.delay_s));
  assert.ok(Math.abs(Date.parse(north.since ?? '') - (Date.now() - 600_000)) < 30_000);
  assert.deepEqual(await troublesOf(api, ['south']), [troubles[0]]);
  assert.deepEqual(await troublesOf(api, []), []);
});

test('a silent device that detects no earthquakes does not delay their detection', async () => {
  await using api = await openApi();
  const shaken = thresholdRule({ id: 'shaken', emits: 'trigger', scope: { devices: ['north-1'], metrics: ['x'] } });
  const region = await ObservedRegion.open(api.stores, [shaken, quorumRule({ k: 2 })]);
  await region.send(pack('north-1', 0), pack('nowhere-1', 0), pack('south-1', 3_600_000));
  const [south] = await troublesOf(api, ['south']);
  assert.ok(south?.kind === 'silent-devices');
  assert.deepEqual([south.silent, south.unnoticed, south.delay_s], [1, false, null]);
});

test('storing and detection that are behind are the worst, also when there is no worker that could say so', async () => {
  await using api = await openApi();
  await ObservedRegion.open(api.stores);
  // As if it had come half a minute ago.
  const id = `${Date.now() - 30_000}-0`;
  await api.stores.redis.xadd(redisKeys.readings(0), id, 'pack', encodePack(pack('north-1', 30_000)));
  const behind = (await troublesOf(api, null)).slice(0, 2);
  assert.deepEqual(
    behind.map((trouble) => trouble.kind === 'behind' && [trouble.part, Math.round(trouble.by_s / 10)]),
    [
      ['detection', 3],
      ['storing', 3],
    ],
  );
});

test('a wrong clock is told with what it costs', async () => {
  await using api = await openApi();
  const region = await ObservedRegion.open(api.stores);
  await region.send(pack('north-1', 0));
  await api.stores.database.query(`UPDATE device_clocks SET offset_ms = 45000 WHERE device_id = 'north-1'`);
  const atMs = Date.now() + 1000;
  const refusal = { code: 'timestamp-skew', detail: '', at_ms: atMs, since_ms: atMs, count: 1 };
  await api.stores.redis.hset(redisKeys.rejections, 'north-1', JSON.stringify([refusal]));
  const clocks = (await troublesOf(api, ['north'])).find(({ kind }) => kind === 'clocks-off');
  assert.deepEqual(clocks, {
    kind: 'clocks-off',
    since: new Date(atMs).toISOString(),
    devices: [{ id: 'north-1', name: 'north-1', behind_ms: 45_000 }],
    total: 1,
    refused: true,
  });
  assert.equal(
    (await troublesOf(api, ['south'])).some(({ kind }) => kind === 'clocks-off'),
    false,
  );
});

test('simulated devices are told of while their runner says that they run', async () => {
  await using api = await openApi();
  const token = await api.grant({ role: 'viewer', zones: null });
  const firstMs = Date.now() + 30_000;
  await api.stores.redis.set(
    redisKeys.demo,
    JSON.stringify({ devices: 50, first_quake_ms: firstMs, quake_every_ms: 60_000 }),
  );
  const { demo, alerts_need_token: needsToken } = (await api.ask({ path: '/v1/platform', token })).body as SystemStatus;
  assert.deepEqual(demo, { devices: 50, next_quake_at: new Date(firstMs).toISOString() });
  assert.equal(needsToken, true);
});
