import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { loadCoverageStations } from '../../../control/fleet/coverage/load-stations.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { toHealthResponse } from '../../../control/system/health/present.ts';
import { buildHealthReport } from '../../../control/system/health/report.ts';
import { HealthSnapshotReader } from '../../../control/system/health/snapshot.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { forgetDevice, recordStatus } from '../../../platform/redis/device-management.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { readTransitions } from '../../support/detecting.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openWorkerStores, SHARD_COUNT, type WorkerStores } from '../../support/worker-stores.ts';

let stores: WorkerStores;
let region: ObservedRegion;

before(async () => {
  stores = await openWorkerStores();
  await stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  region = await ObservedRegion.open(stores, [thresholdRule({ id: 'warm', status: 'Actual' })]);
});
after(async () => await stores[Symbol.asyncDispose]());

const send = (device: string, value: number) =>
  region.send({ device, readings: [numberReading('x', Date.now() * 1000, value)] });

/** Titles of the findings with this code. No worker process runs here, so the platform's own findings are left out. */
async function titlesOf(code: string, zones: readonly string[] | null = null): Promise<readonly string[]> {
  await region.project();
  const read = await new HealthSnapshotReader(stores).read();
  const snapshot = { ...read, platform: [], states: read.lastStates };
  const { findings } = toHealthResponse(await buildHealthReport(stores, snapshot, { role: 'admin', zones }), 'en');
  return findings.filter((finding) => finding.code === code).map(({ title }) => title);
}

test('a cancelled alert is a warning for as long as its condition holds', async () => {
  await send('south-1', 1);
  await send('north-1', 20);
  assert.deepEqual(await titlesOf('alert-suppressed'), []);
  const alertId = (await readTransitions(stores.redis))[0]?.transition.alert_id ?? '';
  await new AlertLog(stores.redis).appendByOperator({ field: 'warm|north-1', alertId, kind: 'cancelled', name: 'ana' });
  await send('north-1', 25);
  assert.deepEqual(await titlesOf('alert-suppressed'), ['rule "Strong motion" raises no new alert for north-1']);
  assert.deepEqual(await titlesOf('alert-suppressed', ['south']), []);
  await send('north-1', 1);
  assert.deepEqual(await titlesOf('alert-suppressed'), []);
});

test('coverage does not count on a station with a stuck sensor', async () => {
  const key = redisKeys.sensorProblems(shardOf('north-1', SHARD_COUNT));
  await stores.redis.hset(key, 'north-1', JSON.stringify([{ kind: 'stuck', value: 60, limit: 30 }]));
  const { database, redis } = stores;
  const stations = await loadCoverageStations({ database, redis, contacts: new PresenceReader(redis) }, ['x'], null);
  assert.deepEqual(
    stations.filter(({ isFaulty }) => isFaulty).map(({ device }) => device),
    ['north-1'],
  );
});

test('an absence rule names an offline device only if its last contact is unknown, and no timer runs', async (t) => {
  const silence = { kind: 'absence', id: 'silence', version: 1, severity: 'Severe', headline: 'Silent', absent_s: 60 };
  await new Registry(stores.database).applyRules([ruleSchema.parse({ ...silence, scope: { metrics: ['x'] } })]);
  assert.deepEqual(await titlesOf('already-silent'), [], 'both are still online');
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 2 * 3_600_000 });
  assert.deepEqual(await titlesOf('already-silent'), [], 'a worker is about to start their timers');
  t.mock.timers.reset();
  const loseContact = () => stores.redis.hdel(redisKeys.contacts(shardOf('north-1', SHARD_COUNT)), 'north-1');
  await loseContact();
  assert.deepEqual(await titlesOf('already-silent'), ['rule "Silent" raises no alert for north-1']);
  await send('north-1', 1);
  await loseContact();
  assert.deepEqual(await titlesOf('already-silent'), []);
  await send('north-1', 1);
});

test('a revoked signing key or API key is a finding at once', async () => {
  const registry = new Registry(stores.database);
  const { rows } = await stores.database.query<{ key_id: string }>(
    `SELECT key_id FROM device_keys WHERE device_id = 'south-1'`,
  );
  await registry.revokeKey('south-1', rows[0]?.key_id ?? '');
  assert.deepEqual(await titlesOf('keys-invalid'), ['rule "Strong motion" is impaired']);
  await registry.rotateApiKey('north-1', 0);
  assert.deepEqual(await titlesOf('keys-invalid', ['north']), []);
  const keys = await stores.database.query<{ id: string }>(`SELECT id FROM api_keys WHERE device_id = 'north-1'`);
  for (const { id } of keys.rows) await registry.revokeApiKey(id);
  assert.deepEqual(await titlesOf('keys-invalid', ['north']), ['rule "Strong motion" cannot fire']);
});

test('a low battery is a warning for those who can see the device', async () => {
  await region.send({ device: 'north-1', readings: [numberReading('battery', Date.now() * 1000, 6, '%')] });
  assert.deepEqual(await titlesOf('battery-low'), ['1 device has a low battery']);
  assert.deepEqual(await titlesOf('battery-low', ['south']), []);
});

test('a reboot loop is a warning for those who can see the device, until an hour has passed', async (t) => {
  const boot = (agoS: number) =>
    recordStatus(stores.redis, 'north-1', { firmware: '1.0.0', board: 'b', uptime_s: 2 }, Date.now() - agoS * 1000);
  for (const agoS of [90, 60, 30]) await boot(agoS);
  assert.deepEqual(await titlesOf('reboot-loop'), []);
  await boot(0);
  assert.deepEqual(await titlesOf('reboot-loop'), ['1 device keeps restarting']);
  assert.deepEqual(await titlesOf('reboot-loop', ['south']), []);
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 3_600_000 });
  assert.deepEqual(await titlesOf('reboot-loop'), []);
  await forgetDevice(stores.redis, 'north-1');
  assert.equal(await stores.redis.exists(redisKeys.rebootLoops, redisKeys.deviceStatuses), 0);
});
