import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { AlertLog, type OperatorAction } from '../../../platform/redis/alert-log/alert-log.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { AlertStatePruner } from '../../../services/worker/alerts/alert-state-pruner.ts';
import { StoreAlertsLoop } from '../../../services/worker/alerts/store-alerts-loop.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import {
  createDetecting,
  describeTransitions,
  projectDevice,
  projectRule,
  readTransitions,
} from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { EVERY_SHARD, FENCE, TOKEN } from '../../support/held.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { unheardObservers } from '../../support/worker-observers.ts';
import { acknowledgeAlert, cancelAlert, unacknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const FIELD = 'strong-motion|dev-1';

function act(log: AlertLog, alertId: string | undefined, kind: OperatorAction['kind'], note?: string) {
  return log.appendByOperator({ field: FIELD, alertId: alertId ?? '', kind, name: 'ana', note });
}

test('who acknowledges an alert is told with it until it ends, and the next one begins without', async () => {
  await using stores = await openWorkerStores();
  const log = new AlertLog(stores.redis);
  const raised = await log.append(transitionRequest('raised', 1), FENCE);
  const acknowledged = await act(log, raised?.alert_id, 'updated', 'On my way.');
  assert.deepEqual(
    [acknowledged?.version, acknowledged?.actor, acknowledged?.acknowledged_by, acknowledged?.note],
    [2, 'operator:ana', 'ana', 'On my way.'],
  );
  assert.deepEqual(acknowledged?.evidence, raised?.evidence);
  const updated = await log.append(transitionRequest('updated', 2, { severity: 'Minor' }), FENCE);
  assert.deepEqual(
    [updated?.version, updated?.actor, updated?.acknowledged_by, updated?.note],
    [3, 'detection', 'ana', undefined],
  );
  const cleared = await log.append(transitionRequest('cleared', 3), FENCE);
  assert.equal(cleared?.acknowledged_by, 'ana');
  assert.equal(await act(log, raised?.alert_id, 'cancelled'), undefined, 'it is over');
  const next = await log.append(transitionRequest('raised', 4), FENCE);
  assert.deepEqual([next?.version, next?.acknowledged_by], [1, undefined]);
  assert.equal(await act(log, raised?.alert_id, 'cancelled'), undefined, 'it is another one by now');

  await stores.redis.xgroup('CREATE', redisKeys.alerts, consumerGroups.storeAlerts, '0').catch(() => undefined);
  const connections = { reader: stores.openRedis('test-alerts'), redis: stores.redis };
  const loop = new StoreAlertsLoop(connections, new AlertStore(stores.database), unheardObservers());
  for (let pass = 0; pass < 2; pass += 1) await loop.pass(TOKEN);
  const { rows } = await stores.database.query(
    `SELECT version, acknowledged_by, (extract(epoch FROM acknowledged_at) * 1000000)::bigint::text AS at FROM alerts
     ORDER BY version DESC`,
  );
  assert.deepEqual(rows, [
    { version: 4, acknowledged_by: 'ana', at: String(acknowledged?.decided_us) },
    { version: 1, acknowledged_by: null, at: null },
  ]);
  const notes = await stores.database.query('SELECT note FROM alert_transitions WHERE note IS NOT NULL');
  assert.deepEqual(notes.rows, [{ note: 'On my way.' }]);
});

test('an alert has its current severity while it is active, and its highest once it has ended', async () => {
  await using stores = await openWorkerStores();
  const log = new AlertLog(stores.redis);
  await stores.redis.xgroup('CREATE', redisKeys.alerts, consumerGroups.storeAlerts, '0', 'MKSTREAM').catch(() => null);
  const connections = { reader: stores.openRedis('test-alerts'), redis: stores.redis };
  const loop = new StoreAlertsLoop(connections, new AlertStore(stores.database), unheardObservers());
  const stored: unknown[] = [];
  const course = [
    ['raised', 'Moderate'],
    ['updated', 'Severe'],
    ['updated', 'Moderate'],
    ['cleared', 'Moderate'],
  ] as const;
  for (const [index, [kind, severity]] of course.entries()) {
    await log.append(transitionRequest(kind, index + 1, { severity }), FENCE);
    await eventually(async () => {
      await loop.pass(TOKEN);
      const { rows } = await stores.database.query<{ severity: string }>(
        'SELECT severity FROM alerts WHERE version = $1',
        [index + 1],
      );
      stored[index] = rows[0]?.severity ?? assert.fail('not stored yet');
    });
  }
  assert.deepEqual(stored, ['Moderate', 'Severe', 'Moderate', 'Severe']);
});

test('operators and detection that race leave one life of the alert, with each version once', async () => {
  await using stores = await openWorkerStores();
  const logs = Array.from({ length: 6 }, (_, index) => new AlertLog(stores.openRedis(`test-${index}`)));
  const raised = await logs[0]?.append(transitionRequest('raised', 1), FENCE);
  // Each is refused for a while by all that come between, and gives up at last.
  const outcomes = await Promise.allSettled(
    logs.map((log, index) =>
      index % 2 === 0
        ? act(log, raised?.alert_id, 'updated')
        : log.append(transitionRequest('updated', 2 + index), FENCE),
    ),
  );
  const versions = (await readTransitions(stores.redis)).map(({ transition }) => transition.version);
  assert.deepEqual(
    versions,
    Array.from({ length: versions.length }, (_, index) => index + 1),
  );
  const written = outcomes.filter((outcome) => outcome.status === 'fulfilled' && outcome.value !== undefined);
  assert.equal(written.length, versions.length - 1);
});

let shaken = 0;

/** Each later than the one before, also within a millisecond. */
async function shake(stores: WorkerStores, value: number): Promise<void> {
  shaken += 1;
  await appendPack(stores.redis, {
    device: 'dev-1',
    readings: [numberReading('x', Date.now() * 1000 + shaken, value)],
  });
}

test('a cancelled alert comes back when what it was about comes back, and not before, also by another worker', async () => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  await projectRule(redis, thresholdRule());
  await projectDevice(redis, 'dev-1');
  const first = createDetecting({ reader: stores.openRedis('test-detect'), redis }).loop;
  await shake(stores, 11);
  await first.pass(EVERY_SHARD);
  const [raised] = await readTransitions(redis);
  await act(new AlertLog(redis), raised?.transition.alert_id, 'cancelled', 'A truck.');
  await shake(stores, 12);
  await first.pass(EVERY_SHARD);
  await first.checkpoint();
  const second = createDetecting({ reader: stores.openRedis('test-detect-2'), redis }).loop;
  for (const value of [13, 4, 14]) await shake(stores, value);
  await second.pass(EVERY_SHARD);
  assert.deepEqual(await describeTransitions(redis), ['raised dev-1 1', 'cancelled dev-1 2', 'raised dev-1 1']);
});

test('a cancelled flood is raised again when its severity rises, also hours later', async () => {
  await using stores = await openWorkerStores();
  const log = new AlertLog(stores.redis);
  const raised = await log.append(transitionRequest('raised', 1, { severity: 'Moderate' }), FENCE);
  await act(log, raised?.alert_id, 'cancelled');
  await new AlertStatePruner(stores.redis).pass(Date.now() + 7_200_000);
  assert.equal(await log.append(transitionRequest('updated', 2, { severity: 'Moderate' }), FENCE), undefined);
  const again = await log.append(transitionRequest('updated', 3, { severity: 'Severe' }), FENCE);
  assert.deepEqual([again?.kind, again?.version, again?.severity], ['raised', 1, 'Severe']);
  assert.notEqual(again?.alert_id, raised?.alert_id);
});

test('alerts are forgotten a while after their end, and active ones are not', async () => {
  await using stores = await openWorkerStores();
  const { redis } = stores;
  const log = new AlertLog(redis);
  for (const subject of ['over', 'again', 'active']) {
    await log.append(transitionRequest('raised', 1, { subject }), FENCE);
    if (subject !== 'active') await log.append(transitionRequest('cleared', 2, { subject }), FENCE);
  }
  await log.append(transitionRequest('raised', 3, { subject: 'again' }), FENCE);
  const cancelled = await log.append(transitionRequest('raised', 1), FENCE);
  await act(log, cancelled?.alert_id, 'cancelled');
  const known = async (key: string): Promise<readonly string[]> =>
    (await redis.hkeys(key)).map((field) => field.slice('strong-motion|'.length)).sort();
  const prune = new AlertStatePruner(redis);
  const causedMs = transitionRequest('raised', 1).cause.entryMs;
  await prune.pass(causedMs);
  assert.deepEqual(await known(redisKeys.alertRecords), ['active', 'again', 'dev-1', 'over']);
  assert.deepEqual(await known(redisKeys.alertState), ['active', 'again', 'dev-1', 'over']);
  await prune.pass(Date.now() + 3_601_000);
  assert.deepEqual(await known(redisKeys.alertRecords), ['active', 'again']);
  await prune.pass(causedMs + 86_401_000);
  // What was taken back may go on, and must not be raised again because nobody remembers.
  assert.deepEqual(await known(redisKeys.alertState), ['active', 'again', 'dev-1']);
  assert.equal((await log.append(transitionRequest('raised', 9, { subject: 'over' }), FENCE))?.version, 1);
});

test('an earthquake never shrinks, and one that was cancelled is raised again once it turns out worse', async () => {
  await using stores = await openWorkerStores();
  const log = new AlertLog(stores.redis);
  const version = (
    kind: 'raised' | 'updated',
    cause: number,
    magnitude: number,
    severity: 'Moderate' | 'Severe' | 'Extreme',
  ) => {
    const evidence = { rule_version: 1, readings: [], shaking: shakingOfMagnitude({ lat: 16, lon: -98 }, magnitude) };
    return log.append(transitionRequest(kind, cause, { severity, evidence }), FENCE);
  };
  const raised = await version('raised', 1, 6, 'Severe');
  const smaller = await version('updated', 2, 5, 'Moderate');
  assert.deepEqual([smaller?.severity, smaller?.evidence.shaking?.magnitude], ['Severe', 5]);
  assert.deepEqual(
    smaller?.evidence.shaking?.warned.at(-1)?.rings.at(-1),
    raised?.evidence.shaking?.warned[0]?.rings.at(-3),
  );
  await act(log, raised?.alert_id, 'cancelled');
  assert.equal(await version('updated', 3, 6.1, 'Severe'), undefined);
  const again = await version('updated', 4, 7, 'Extreme');
  assert.deepEqual([again?.kind, again?.version], ['raised', 1]);
  assert.notEqual(again?.alert_id, raised?.alert_id);
});

/** Crossings that have ended and are stored. Returns their raises. */
async function cross(platform: Notifying, count: number) {
  const raises = [];
  for (let index = 0; index < count; index += 1) {
    raises.push(await platform.append('raised'));
    await platform.untilStored(await platform.append('cleared'));
  }
  return raises;
}

test('between crossings, any alert of a recurrence takes an acknowledgement, which is audited and appends nothing', async () => {
  await using platform = await openNotifying();
  const { stores } = platform;
  const [first = '', second = '', third] = (await cross(platform, 3)).map(({ alert_id: id }) => id);
  const outsider = await acknowledgeAlert(stores, { ...ADMIN, zones: ['elsewhere'] }, first, {});
  assert.equal(outsider.ok || outsider.error.code, 'not-found');
  const cancelled = await cancelAlert(stores, ADMIN, first, {});
  assert.equal(cancelled.ok || cancelled.error.code, 'alert-over');

  const until = new Date(Date.now() + 60_000).toISOString();
  const answered = valueOf(await acknowledgeAlert(stores, ADMIN, second, { until, note: 'Known' }, 2));
  assert.deepEqual([answered.alert_id, answered.acknowledged_by], [third, undefined]);
  assert.equal(await stores.redis.xlen(redisKeys.alerts), 6);
  const { rows } = await stores.database.query(
    `SELECT recurrence_id AS id, crossing, incident_acknowledged AS acknowledged, acknowledged_by AS by,
       extract(epoch FROM settles_at - updated_at)::int AS window_s FROM alerts ORDER BY raised_at`,
  );
  assert.deepEqual(rows, [
    { id: null, crossing: null, acknowledged: null, by: null, window_s: null },
    { id: first, crossing: 2, acknowledged: null, by: null, window_s: 1800 },
    { id: first, crossing: 3, acknowledged: answered.incident_acknowledged, by: null, window_s: 1800 },
  ]);
  const [fourth] = await cross(platform, 1);
  assert.equal(fourth?.incident_acknowledged?.until_us, Date.parse(until) * 1000);

  valueOf(await unacknowledgeAlert(stores, ADMIN, first));
  const audit = await stores.database.query(
    `SELECT action FROM audit_entries WHERE action LIKE 'alert.%' ORDER BY seq`,
  );
  assert.deepEqual(audit.rows, [{ action: 'alert.acknowledge' }, { action: 'alert.release' }]);
  assert.equal((await cross(platform, 1))[0]?.incident_acknowledged, undefined);
});

test('during a crossing, an earlier alert acknowledges that one, and later ones inherit it until it is withdrawn', async () => {
  await using platform = await openNotifying();
  const { stores } = platform;
  const [first = ''] = (await cross(platform, 2)).map(({ alert_id: id }) => id);
  const third = await platform.append('raised');
  const acknowledged = valueOf(await acknowledgeAlert(stores, ADMIN, first, {}));
  assert.deepEqual([acknowledged.alert_id, acknowledged.version, acknowledged.crossing], [third.alert_id, 2, 3]);
  await platform.append('cleared');
  const fourth = await platform.append('raised');
  assert.deepEqual(
    [fourth.acknowledged_by, fourth.incident_acknowledged?.by],
    [undefined, acknowledged.acknowledged_by],
  );

  const released = valueOf(await unacknowledgeAlert(stores, ADMIN, first));
  assert.deepEqual([released.version, released.crossing, released.incident_acknowledged], [2, 4, undefined]);
  assert.equal((await platform.append('updated')).incident_acknowledged, undefined);
  assert.equal(valueOf(await cancelAlert(stores, ADMIN, fourth.alert_id, {})).crossing, 4);
  const late = await acknowledgeAlert(stores, ADMIN, first, {});
  assert.equal(late.ok || late.error.code, 'alert-over');
  assert.equal((await platform.append('raised')).crossing, undefined);
});

test('a recurrence that has settled takes no acknowledgement', async () => {
  await using platform = await openNotifying();
  const log = new AlertLog(platform.stores.redis, undefined, 1);
  const transitions = [];
  for (let cause = 0; cause < 6; cause += 1)
    transitions.push(await log.append(transitionRequest(cause % 2 === 0 ? 'raised' : 'cleared', cause), FENCE));
  const { alert_id: id, settles_us: settlesUs = Infinity } = transitions.at(-1) ?? assert.fail();
  await eventually(() => assert.ok(Date.now() * 1000 > settlesUs, 'the recurrence has not settled'));
  const late = await acknowledgeAlert(platform.stores, ADMIN, id, {});
  assert.equal(late.ok || late.error.code, 'alert-over');
});
