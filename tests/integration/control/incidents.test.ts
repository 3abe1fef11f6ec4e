import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { timelineQuerySchema } from '../../../contracts/api/alert-timeline.ts';
import { alertsQuerySchema } from '../../../contracts/api/alerts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Actor } from '../../../control/actor.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { findAlert } from '../../../control/alerting/alerts/find-alert.ts';
import { countAlertsByDay, listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { storeOutage } from '../../../control/alerting/outages/stored-outage.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { loadTimeline } from '../../../control/alerting/timeline/load-timeline.ts';
import { listExcursions } from '../../../control/fleet/records/list-excursions.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { loadAlertStatistics } from '../../../control/system/statistics/alert-statistics.ts';
import { RESTORED_NOTE } from '../../../core/alerts/end-cause.ts';
import type { FoundOutage } from '../../../core/health/outage.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { AlertLog, type OperatorAction } from '../../../platform/redis/alert-log/alert-log.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { runTelltale } from '../../support/command-line.ts';
import { FENCE } from '../../support/held.ts';
import { seededUuid } from '../../support/seeded.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const START_MS = Date.now() - 100 * HOUR_MS;
const usOf = (hour: number): number => (START_MS + hour * HOUR_MS) * 1000;
const isoOf = (hour: number): string => new Date(usOf(hour) / 1000).toISOString();

let stores: WorkerStores;
let causes = 0;
before(async () => {
  stores = await openWorkerStores();
});
after(async () => await stores[Symbol.asyncDispose]());

type Changes = Partial<Omit<Transition, 'evidence'>> & { readonly isByMaintenance?: boolean };

/** A new device, whose transitions pass the alert log and are then stored. */
async function openDevice() {
  const device = `cellar-${seededUuid()}`;
  await new Registry(stores.database).registerDevices([deviceRegistration(device)]);
  const log = new AlertLog(stores.redis);
  const store = async (transition: Transition | undefined): Promise<Transition> => {
    const [newest] = await stores.redis.xrevrange(redisKeys.alerts, '+', '-', 'COUNT', 1);
    assert.ok(transition && newest);
    await new AlertStore(stores.database).store([{ cursor: newest[0], transition }]);
    return transition;
  };
  return {
    device,
    store,
    detect: async (hour: number, kind: Transition['kind'], rule: string, changes: Changes = {}, more: object = {}) => {
      const { isByMaintenance = false, ...fields } = changes;
      const readings = [{ device, metric: 'level', time_us: usOf(hour), value: 12 }];
      const evidence = { rule_version: 1, limit: 10, readings, ...more };
      const identity = { rule, subject: device, status: 'Actual', at_us: usOf(hour) } as const;
      causes += 1;
      const request = transitionRequest(kind, causes, { ...identity, evidence, ...fields });
      return await store(await log.append({ ...request, isByMaintenance }, FENCE));
    },
    operate: async ({ rule, alert_id: alertId }: Transition, action: Pick<OperatorAction, 'kind' | 'endReason'>) =>
      await store(await log.appendByOperator({ field: `${rule}|${device}`, alertId, name: 'ana', ...action })),
    list: async (query: object = {}, actor: Actor = ADMIN) =>
      valueOf(await listAlerts(stores, actor, alertsQuerySchema.parse({ text: device, ...query }))),
  };
}

const timelineOf = async (query: object, actor: Actor = ADMIN) =>
  valueOf(await loadTimeline(stores, actor, timelineQuerySchema.parse(query)));

test('alerts that are taken over, paused by maintenance, or cancelled and then worsen make one incident', async () => {
  const { device, detect, operate, list } = await openDevice();
  const first = await detect(2, 'raised', 'old', {}, { since_us: usOf(1), side: 'above' });
  const second = await detect(3, 'raised', 'new', {}, { since_us: usOf(3), side: 'above', replaces: 'old' });
  await detect(3, 'cancelled', 'old', { end_reason: 'replaced' }, { replaced_by: 'new' });
  await detect(4, 'cancelled', 'new', { end_reason: 'maintenance', isByMaintenance: true });
  const third = await detect(5, 'raised', 'new', { isByMaintenance: true }, { since_us: usOf(1), side: 'above' });
  await operate(third, { kind: 'cancelled' });
  // The last transition is pruned after an hour.
  await stores.redis.hdel(redisKeys.alertRecords, `new|${device}`);
  const fourth = await detect(6, 'updated', 'new', { severity: 'Extreme' });
  const end = await detect(7, 'cleared', 'new', { end_reason: 'calibrated' });
  const next = await detect(8, 'raised', 'new', {}, { since_us: usOf(8) });

  assert.deepEqual(
    [end.incident, end.follows, end.evidence.since_us, end.evidence.side],
    [first.alert_id, third.alert_id, usOf(1), 'above'],
  );
  const all = (await list()).items.toReversed();
  assert.deepEqual(
    all.map((each) => [each.incident, each.follows, each.end_reason, each.unmonitored, each.excursion?.started_at]),
    [
      [first.alert_id, undefined, 'replaced', true, isoOf(1)],
      [first.alert_id, first.alert_id, 'maintenance', true, isoOf(1)],
      [first.alert_id, second.alert_id, 'false_alarm', undefined, isoOf(1)],
      [first.alert_id, third.alert_id, 'calibrated', undefined, isoOf(1)],
      [next.alert_id, undefined, undefined, undefined, isoOf(8)],
    ],
  );
  assert.deepEqual(
    [all[0]?.replaced_by, all[1]?.replaces, all[2]?.replaces],
    [second.alert_id, first.alert_id, undefined],
  );

  const newest = await list({ group: 'incident', limit: 1 });
  const older = await list({ group: 'incident', limit: 1, after: newest.next });
  assert.deepEqual(
    [...newest.items, ...older.items].map((each) => [each.id, each.incident_alerts, each.incident_started_at]),
    [
      [next.alert_id, 1, isoOf(8)],
      [fourth.alert_id, 4, isoOf(1)],
    ],
  );
  assert.equal(older.next, null);
  const found = async (query: object) => (await list({ group: 'incident', ...query })).items.map(({ id }) => id);
  assert.deepEqual(await found({ state: 'cancelled' }), []);
  assert.deepEqual(await found({ rule: 'old' }), [first.alert_id]);
  const days = valueOf(await countAlertsByDay(stores, ADMIN, { text: device, group: 'incident', time_zone: 'UTC' }));
  assert.deepEqual(Object.assign({}, ...days.items.map(({ alerts }) => alerts)), { Extreme: 1, Severe: 1 });

  const barsOf = async (from: number, to: number) =>
    (await timelineOf({ from: isoOf(from), to: isoOf(to) })).lanes
      .find(({ id }) => id === device)
      ?.incidents.map((each) => [each.id, each.severity, each.started_at, each.ended_at]);
  const whole = [first.alert_id, 'Extreme', isoOf(1), isoOf(7)];
  assert.deepEqual(await barsOf(6.5, 9), [whole, [next.alert_id, 'Severe', isoOf(8), null]]);
  assert.deepEqual(await barsOf(1.2, 1.4), [whole], 'before its first alert was raised');
  assert.deepEqual(await barsOf(7.2, 7.8), []);
  assert.deepEqual(await found({ from: isoOf(6.5), overlapping: 'true' }), [next.alert_id, fourth.alert_id]);
});

test('the timeline counts only a recovery as resolved, and says what else cleared an alert', async () => {
  const { device, detect } = await openDevice();
  const window = { from: isoOf(0), to: isoOf(9) };
  const { totals: before } = await timelineOf(window);
  for (const [index, reason] of (['recovered', 'limits_changed', 'calibrated'] as const).entries()) {
    await detect(2 * index + 1, 'raised', 'warm');
    await detect(2 * index + 2, 'cleared', 'warm', { end_reason: reason });
  }
  const { lanes, totals } = await timelineOf(window);
  assert.deepEqual(
    lanes.find(({ id }) => id === device)?.incidents.map((each) => each.end_reason),
    [undefined, 'limits_changed', 'calibrated'],
  );
  assert.equal(totals.resolved - before.resolved, 1);
});

test('a leak that dries during maintenance counts once, with the time that its acknowledgement took', async () => {
  const { device, detect, operate, list } = await openDevice();
  const acknowledged = await operate(await detect(1, 'raised', 'leak'), { kind: 'updated' });
  await detect(2, 'cancelled', 'leak', { end_reason: 'maintenance', isByMaintenance: true });
  await detect(3, 'raised', 'leak', { isByMaintenance: true });
  await detect(4, 'cleared', 'leak', { end_reason: 'recovered' });

  const { items } = await list({ group: 'incident' });
  assert.deepEqual(
    items.map((each) => [each.end_reason, each.incident_started_at, Date.parse(each.acknowledged?.at ?? '')]),
    [['recovered', isoOf(1), acknowledged.decided_us / 1000]],
  );
  const scope = { device, zones: null, stepsS: [START_MS / 1000], toS: Date.now() / 1000, group: 'incident' } as const;
  const statistics = await loadAlertStatistics(stores.database, scope);
  const tookUs = acknowledged.decided_us - usOf(1);
  const { alerts, median_s: medianS, slowest_s: slowestS } = statistics.acknowledged;
  assert.deepEqual(statistics.steps, [{ step: 1, severity: 'Severe', alerts: 1 }]);
  assert.equal(alerts, 1);
  // PostgreSQL adds up the seconds of an interval as floats, so only whole microseconds are exact.
  assert.deepEqual(
    [medianS, slowestS].map((seconds) => Math.round((seconds ?? 0) * 1e6)),
    [tookUs, tookUs],
  );
});

test("only the alerts that the caller may see are grouped, and a hidden device's peak is left out", async () => {
  const { detect, list } = await openDevice();
  const [north, south] = [{ zones: ['north'] }, { zones: ['south'] }];
  const peak = { metric: 'level', value: 14, time_us: usOf(1) };
  const first = await detect(1, 'raised', 'north-rule', north, { peak });
  const second = await detect(2, 'raised', 'south-rule', south, { replaces: 'north-rule' });
  await detect(2, 'cancelled', 'north-rule', { ...north, end_reason: 'replaced' });

  const seenFrom = async (zones: object) =>
    (await list({ group: 'incident', text: '' }, { ...ADMIN, ...zones })).items.map((each) => [
      each.id,
      each.incident_alerts,
      each.incident_started_at,
    ]);
  assert.deepEqual(await seenFrom(north), [[first.alert_id, 1, isoOf(1)]]);
  assert.deepEqual(await seenFrom(south), [[second.alert_id, 1, isoOf(2)]]);
  const { lanes, totals } = await timelineOf({ from: isoOf(0) }, { ...ADMIN, ...north });
  assert.deepEqual(
    lanes.map(({ kind, id, incidents }) => [kind, id, incidents.map((each) => [each.id, each.state, each.excursion])]),
    [['rule', 'north-rule', [[first.alert_id, 'cancelled', undefined]]]],
  );
  assert.deepEqual([lanes[0]?.devices_hidden, lanes[0]?.incidents[0]?.end_reason], [true, 'replaced']);
  assert.deepEqual([totals.incidents, totals.active, totals.devices], [1, 0, 0]);
  const peakFor = async (actor: Actor) =>
    valueOf(await findAlert(stores, actor, first.alert_id)).transitions[0]?.evidence.peak;
  assert.deepEqual([await peakFor(ADMIN), await peakFor({ ...ADMIN, ...north })], [peak, undefined]);
});

test('an alert of an earlier release is an incident of its own, and its reason is inferred', async () => {
  const { device, list } = await openDevice();
  const endings = [
    [{ kind: 'cleared' }, {}, 'recovered'],
    [{ actor: 'operator:ana' }, {}, 'false_alarm'],
    [{ actor: 'operator:telltale', note: 'Its rule was deleted.' }, {}, 'unwatched'],
    [{ actor: 'operator:telltale', note: RESTORED_NOTE }, {}, 'lost'],
    [{}, { replaced_by: 'other' }, 'replaced'],
    [{}, { allowed_by: 'other' }, 'limits_changed'],
    [{}, {}, 'unwatched'],
  ] as const;
  for (const [hour, [changes, evidence]] of endings.entries()) {
    const { transition } = transitionRequest('raised', 0, { subject: device, at_us: usOf(hour) });
    const raise = { ...transition, alert_id: seededUuid(), version: 1, decided_us: usOf(hour) };
    const end: Transition = {
      ...raise,
      version: 2,
      kind: 'cancelled',
      ...changes,
      evidence: { ...raise.evidence, ...evidence },
    };
    await new AlertStore(stores.database).store(
      [raise, end].map((each) => ({ cursor: seededUuid(), transition: each })),
    );
  }
  const { items } = await list({ group: 'incident' });
  assert.deepEqual(
    items.toReversed().map((each) => [each.end_reason, each.incident === each.id]),
    endings.map(([, , reason]) => [reason, true]),
  );
  const { lanes } = await timelineOf({ from: isoOf(-1) });
  assert.deepEqual(
    lanes.find(({ id }) => id === device)?.incidents.map((each) => each.end_reason),
    [undefined, ...endings.slice(1).map(([, , reason]) => reason)],
  );
});

test('the table of alerts history has one row for an incident, with its start and site', async () => {
  const { device, detect } = await openDevice();
  valueOf(await saveSite(stores, ADMIN, { id: 'vault', name: 'Vault' }));
  valueOf(await updateDevice(stores, ADMIN, device, { site: 'Vault' }));
  await detect(2, 'raised', 'old', {}, { since_us: usOf(1), side: 'above' });
  await detect(3, 'raised', 'new', {}, { since_us: usOf(3), side: 'above', replaces: 'old' });
  await detect(3, 'cancelled', 'old', { end_reason: 'replaced' }, { replaced_by: 'new' });
  const settings = { REDIS_URL: stores.server.url, DATABASE_URL: stores.databaseUrl };
  const history = async (...flags: string[]) =>
    (await runTelltale(['alerts', 'history', '--device', device, ...flags], settings)).stdout;
  assert.match(await history(), new RegExp(`^began.+\\n${isoOf(1)} +active .+ Vault\\n$`));
  assert.equal((JSON.parse(await history('--json')) as { alerts: unknown[] }).alerts.length, 2);
});

test('an ended incident stays unacknowledged, unless one of its alerts was acknowledged', async () => {
  const { device, detect, operate } = await openDevice();
  await detect(10, 'raised', 'ignored');
  await detect(11, 'cleared', 'ignored');
  await operate(await detect(12, 'raised', 'old'), { kind: 'updated' });
  await detect(13, 'updated', 'old', { severity: 'Extreme' });
  await detect(14, 'raised', 'new', { severity: 'Extreme' }, { replaces: 'old' });
  await detect(14, 'cancelled', 'old', { end_reason: 'replaced' }, { replaced_by: 'new' });
  const laneOf = async () => (await timelineOf({ from: isoOf(9) })).lanes.find(({ id }) => id === device);
  const unacknowledged = async () => (await laneOf())?.incidents.map((each) => each.unacknowledged);
  assert.deepEqual(await unacknowledged(), [true, true], 'a higher severity waits for a new acknowledgement');
  await detect(15, 'cleared', 'new');
  assert.deepEqual(await unacknowledged(), [true, undefined]);
  await stores.database.query('UPDATE devices SET created_at = $2 WHERE id = $1', [device, '2020-01-01T00:00:00Z']);
  assert.equal((await laneOf())?.added_at, '2020-01-01T00:00:00.000Z');
});

test('the timeline of a large fleet has only the most urgent lanes with incidents, and counts all', async () => {
  await stores.database.query(
    `INSERT INTO devices (id, registry_version) SELECT 'quiet-' || n, 1 FROM generate_series(1, 50) n`,
  );
  const { device, detect } = await openDevice();
  const { alert_id: id } = await detect(20, 'raised', 'flood', { severity: 'Extreme' });
  await stores.database.query(
    `INSERT INTO channels (id, name, kind, settings, sealed) VALUES ('manager', 'Manager', 'email', '{}', '')`,
  );
  await stores.database.query(
    `INSERT INTO deliveries (id, purpose, alert_id, channel_id, recipient) VALUES ($1, 'escalation', $1, 'manager', 'channel')`,
    [id],
  );
  assert.equal((await timelineOf({ from: isoOf(19) })).totals.escalated, 0, 'it is only planned');
  await stores.database.query(`UPDATE deliveries SET attempts = 1, state = 'failed'`);
  assert.equal((await timelineOf({ from: isoOf(19) })).totals.escalated, 0, 'it has reached nobody');
  await stores.database.query(`UPDATE deliveries SET state = 'delivered'`);
  const all = await timelineOf({ from: isoOf(19) });
  assert.ok(all.lanes.length > 1 && all.lanes.every(({ incidents }) => incidents.length > 0));
  const { lanes, totals, omitted_lanes: omitted } = await timelineOf({ from: isoOf(19), lanes: 1 });
  assert.deepEqual([lanes.map((lane) => lane.id), omitted], [[device], all.lanes.length - 1]);
  assert.deepEqual([totals, totals.escalated], [all.totals, 1]);
});

test('a crowded lane of the timeline has every incident in brief, and only the worst in full', async () => {
  const { device, detect } = await openDevice();
  for (let rule = 0; rule < 40; rule += 1) await detect(30, 'raised', `rule-${rule}`);
  const worst = await detect(31, 'raised', 'worst', { severity: 'Extreme' });
  const lane = (await timelineOf({ from: isoOf(29) })).lanes.find(({ id }) => id === device);
  assert.deepEqual(
    [lane?.incidents.length, lane?.incidents.at(-1)?.id, lane?.crowd.length, lane?.crowd[0]],
    [3, worst.alert_id, 41, [usOf(31) / 1000, null, 'Extreme', 'Actual', true]],
  );
});

const actionsOf = async (device: string) =>
  valueOf(await listExcursions(stores.database, ADMIN, device, { fromMs: START_MS, toMs: Date.now() })).map(
    ({ actions }) => actions.map(({ kind, by }) => `${kind} by ${by}`).join(),
  );

test('an outage is one row and one bar until it ends, and a device that stays dead gets its own', async () => {
  for (const id of ['depot', 'yard']) valueOf(await saveSite(stores, ADMIN, { id, name: id }));
  const depot = { ...ADMIN, zones: ['depot'] };
  const both = { ...ADMIN, zones: ['depot', 'yard'] };
  const open = async (site: string) => {
    const opened = await openDevice();
    valueOf(await updateDevice(stores, ADMIN, opened.device, { site }));
    const detect = (hour: number, kind: Transition['kind'], changes: Changes = {}) =>
      opened.detect(hour, kind, 'offline', { rule_kind: 'absence', zones: [site], ...changes }, { readings: [] });
    const member = {
      device: opened.device,
      name: '',
      zones: [site],
      silentSinceMs: usOf(60) / 1000,
      allowedMs: 1,
      heardMs: 0,
    };
    return { ...opened, silence: detect, member };
  };
  const [cellar, freezer, tank, gate] = [
    await open('depot'),
    await open('depot'),
    await open('depot'),
    await open('yard'),
  ];
  const readings = [{ device: cellar.device, metric: 'water_leak', time_us: usOf(59), value: 1 }];
  const leak = await cellar.detect(59, 'raised', 'leak', { zones: ['depot'] }, { readings });
  const dead = await freezer.silence(61, 'raised');
  const later = await tank.silence(62, 'raised');
  const gravest = await gate.silence(63, 'raised', { severity: 'Extreme' });
  const members = [freezer.member, tank.member, gate.member];
  const outage = { id: seededUuid(), cause: 'network', subject: null, beganMs: usOf(60) / 1000, members } as const;
  const save = async (changes: Partial<FoundOutage>) => {
    const client = await stores.database.connect();
    await storeOutage(client, { ...outage, ...changes }).finally(() => client.release());
  };
  const rows = async (query: object, actor = both) =>
    (await cellar.list({ group: 'cause', text: '', limit: 2, ...query }, actor)).items.map((each) => [
      each.id,
      each.concern,
      each.outage?.counts.total,
    ]);
  const bars = async (actor = both) => {
    const { lanes, totals } = await timelineOf({ from: isoOf(58), group: 'cause' }, actor);
    const listed = lanes.flatMap(({ id, incidents }) => incidents.map((each) => [id, each.state, each.unacknowledged]));
    assert.equal(totals.incidents, listed.length);
    return listed.filter(([lane]) => lane !== cellar.device);
  };
  await save({});
  const leakRow = [leak.alert_id, 'hazard', undefined];
  assert.deepEqual(await rows({ state: 'active' }), [[gravest.alert_id, 'silence', 3], leakRow]);
  assert.deepEqual(await rows({ state: 'active' }, depot), [[dead.alert_id, 'silence', 2], leakRow]);
  assert.equal((await cellar.list({ group: 'incident', text: '' }, both)).items.length, 4);
  const { devices = [] } = valueOf(await findAlert(stores, depot, later.alert_id)).outage ?? {};
  assert.deepEqual(new Set(devices.map(({ id }) => id)), new Set([freezer.device, tank.device]));
  assert.deepEqual(await bars(), [['network', 'active', true]]);
  const { lanes, totals } = await timelineOf({ from: isoOf(58), group: 'cause', lanes: 1 }, depot);
  const [worst] = lanes.flatMap(({ incidents }) => incidents);
  assert.deepEqual([worst?.id, worst?.concern, totals.devices_with_incidents], [leak.alert_id, 'hazard', 3]);

  const given = [{ by: 'ana', atMs: usOf(64) / 1000, zones: ['depot'] }];
  await stores.database.query('UPDATE outages SET acknowledgements = $1', [JSON.stringify(given)]);
  assert.deepEqual(await rows({ acknowledged: 'false' }, depot), [leakRow]);
  assert.deepEqual(await rows({ acknowledged: 'true' }), [], 'nobody has answered for the yard');
  assert.deepEqual(await bars(depot), [['network', 'active', undefined]]);

  await tank.silence(65, 'cleared');
  await gate.silence(65, 'cleared', { severity: 'Extreme' });
  const backMs = usOf(65) / 1000;
  const returned = [
    { ...freezer.member, releaseMs: backMs + 1 },
    { ...tank.member, backMs },
    { ...gate.member, backMs },
  ];
  await save({ members: returned });
  assert.deepEqual((await rows({ state: 'active' }, depot))[0], [later.alert_id, 'silence', 2], 'it has not ended');
  assert.deepEqual(await rows({ state: 'cleared' }, depot), []);
  await save({ members: returned, endedMs: backMs + 1 });
  await save({ id: seededUuid(), cause: 'telltale', beganMs: usOf(70) / 1000, endedMs: usOf(71) / 1000 });
  assert.deepEqual(await rows({ state: 'active', acknowledged: 'false' }), [
    [dead.alert_id, 'silence', undefined],
    leakRow,
  ]);
  assert.deepEqual(await rows({ state: 'cleared' }), [[gravest.alert_id, 'silence', 3]]);
  assert.deepEqual(await bars(), [
    ['network', 'cleared', true],
    ['telltale', 'cleared', undefined],
    [freezer.device, 'active', true],
  ]);
  const reported = await Promise.all([tank, gate, freezer].map(({ device }) => actionsOf(device)));
  assert.deepEqual(reported, [['acknowledged by ana'], [''], ['']]);
});

test('from its third crossing, a recurrence is one row and one bar, which stay active until it settles', async () => {
  const { device, detect, store, list } = await openDevice();
  const cross = async (hour: number) => {
    const raised = await detect(hour, 'raised', 'damp');
    await detect(hour + 0.05, 'cleared', 'damp', { end_reason: 'recovered' });
    return raised.alert_id;
  };
  const rows = async (query: object = {}) => (await list({ group: 'cause', ...query })).items;
  const bars = async () =>
    (await timelineOf({ from: isoOf(79), group: 'cause', lanes: 1000 })).lanes
      .find(({ id }) => id === device)
      ?.incidents.map((each) => [each.id, each.state, each.crossings, each.unacknowledged, each.ended_at === null]);
  const first = await cross(80);
  await cross(80.1);
  assert.deepEqual(
    [(await rows()).length, (await rows({ state: 'active' })).length, (await bars())?.length],
    [2, 0, 2],
  );

  const third = await cross(80.2);
  const [row, ...others] = await rows({ state: 'active' });
  assert.deepEqual([row?.id, row?.crossings, row?.first_crossing_at, others], [third, 3, isoOf(80), []]);
  assert.ok(Date.parse(row?.settles_at ?? '') > Date.now());
  assert.deepEqual(await rows({ state: 'cleared' }), []);
  assert.deepEqual(await bars(), [[first, 'active', 3, true, true]]);

  const raised = await detect(80.3, 'raised', 'damp');
  await store(valueOf(await acknowledgeAlert({ redis: stores.redis }, ADMIN, raised.alert_id, {})));
  await detect(80.35, 'cleared', 'damp', { end_reason: 'recovered' });
  const fifth = await cross(80.4);
  const [acknowledged] = await rows({ state: 'active', acknowledged: 'true' });
  const by = acknowledged?.incident_acknowledged?.by;
  assert.deepEqual([acknowledged?.id, acknowledged?.acknowledged, typeof by], [fifth, null, 'string']);
  const { recurrence, crossings } = valueOf(await findAlert(stores, ADMIN, first));
  assert.deepEqual([recurrence, crossings], [first, 5]);
  assert.deepEqual((await actionsOf(device)).slice(-2), [`acknowledged by ${by}`, `acknowledged by ${by}`]);

  await stores.database.query('UPDATE alerts SET settles_at = now() WHERE id = $1', [fifth]);
  assert.deepEqual([await rows({ state: 'active' }), (await rows()).map(({ id }) => id)], [[], [fifth]]);
  assert.deepEqual(await bars(), [[first, 'cleared', 5, undefined, false]]);
});
