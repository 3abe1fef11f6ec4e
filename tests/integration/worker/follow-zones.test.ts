import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { findStoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { applyAlertChange, type TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { AlertFollower } from '../../../services/worker/associate/alert-follower.ts';
import { WarnedZoneResolver } from '../../../services/worker/associate/warned-zone-resolver.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { createTransition } from '../../support/create-transition.ts';
import {
  createDetecting,
  describeTransitions,
  projectDevice,
  projectRule,
  readTransitions,
} from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD } from '../../support/held.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

function createFollowing(stores: WorkerStores) {
  const { redis, log } = stores;
  const { loop, view: registry } = createDetecting({ reader: stores.openRedis('test-detect'), redis });
  const alerts = new AlertLog(redis);
  const follower = new AlertFollower({ redis, registry, alerts, zones: new WarnedZoneResolver(redis, registry, log) });
  return {
    alerts,
    send: async (value: number): Promise<void> => {
      await appendPack(redis, { device: 'dev-1', readings: [numberReading('x', Date.now() * 1000, value)] });
      await loop.pass(EVERY_SHARD);
    },
    /** Lets the worker see the registry's current state. */
    follow: async (): Promise<void> => {
      registry.clear();
      await follower.pass();
      await loop.pass(EVERY_SHARD);
    },
    latest: async () => (await readTransitions(redis)).at(-1)?.transition,
  };
}

const SZEGED = { lat: 46.25, lon: 20.15 };

test('an active alert follows its device without a reading, stays acknowledged, and still clears', async () => {
  await using stores = await openWorkerStores();
  const { redis, database } = stores;
  const { alerts, send, follow, latest } = createFollowing(stores);
  await projectRule(redis, thresholdRule());
  await projectDevice(redis, 'dev-1');
  await send(20);
  const alertId = (await latest())?.alert_id ?? '';
  await alerts.appendByOperator({ field: 'strong-motion|dev-1', alertId, kind: 'updated', name: 'ana' });
  await follow();
  await projectDevice(redis, 'dev-1', { zones: ['szeged'], position: { ...SZEGED, alt_m: null } });
  await follow();
  await follow();
  const moved = await latest();
  assert.deepEqual(
    [moved?.version, moved?.zones, moved?.position, moved?.acknowledged_by],
    [3, ['szeged'], SZEGED, 'ana'],
  );

  let tracked: TrackedAlert | undefined;
  for (const stored of await readTransitions(redis)) {
    tracked = applyAlertChange(tracked, stored.transition);
    await new AlertStore(database).store([stored]);
  }
  const expected = { zones: ['budapest', 'szeged'], ...SZEGED };
  const { rows } = await database.query(
    'SELECT zones, ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM alerts',
  );
  assert.deepEqual([rows, { zones: tracked?.latest.zones, ...tracked?.position }], [[expected], expected]);
  assert.equal(
    (await findStoredAlert(database, { zones: ['budapest'] }, alertId))?.lat,
    46.3,
    'rounded for the old zone',
  );
  await send(0);
  assert.equal((await latest())?.kind, 'cleared');
});

test("an alert is cancelled without a reading when its device leaves the rule's zones", async () => {
  await using stores = await openWorkerStores();
  const { send, follow } = createFollowing(stores);
  await projectRule(stores.redis, thresholdRule({ scope: { metrics: ['x'], zones: ['budapest'] } }));
  await projectDevice(stores.redis, 'dev-1');
  await send(20);
  await projectDevice(stores.redis, 'dev-1', { zones: ['szeged'] });
  await follow();
  assert.deepEqual(await describeTransitions(stores.redis), ['raised dev-1 1', 'cancelled dev-1 2']);
});

test('an active earthquake gains a new zone of its stations, warns a redrawn one, and keeps both', async () => {
  await using stores = await openWorkerStores();
  const { alerts, follow, latest } = createFollowing(stores);
  const readings = [{ device: 'dev-1', metric: 'x', time_us: 0, value: 1 }];
  const transition = {
    ...createTransition('raised', { rule: 'earthquake', alert: 1, version: 1, atUs: 0 }),
    rule_kind: 'quorum',
    zones: ['budapest'],
    evidence: { rule_version: 1, readings, shaking: shakingOfMagnitude({ lat: 0, lon: 0 }, 6) },
  };
  const fence = { lease: 'triggers', token: 1 } as const;
  await alerts.append({ cause: { entryMs: 1, entrySeq: 0, index: 0 }, transition }, fence);
  await projectDevice(stores.redis, 'dev-1', { zones: ['pest'] });
  const ring = [-1, 1, 1, -1, -1].map((lon, corner) => [lon, corner === 2 || corner === 3 ? 1 : -1]);
  const area = { type: 'MultiPolygon', coordinates: [[ring]] };
  await stores.redis.hset(redisKeys.zones, 'coast', JSON.stringify({ id: 'coast', name: 'Coast', area }));
  await eventually(async () => {
    await follow();
    assert.equal((await latest())?.version, 2);
  });
  await alerts.append(
    { cause: { entryMs: 2, entrySeq: 0, index: 0 }, transition: { ...transition, kind: 'updated' } },
    fence,
  );
  await follow();
  const { version, zones, evidence } = (await latest()) ?? {};
  assert.deepEqual(
    [version, zones, evidence?.shaking?.warned_zones?.map(({ zone }) => zone)],
    [3, ['budapest', 'pest'], ['coast']],
  );
});
