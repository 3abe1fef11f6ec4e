import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { findStoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { toApiAlerts } from '../../../control/alerting/alerts/to-alert-response.ts';
import { listExcursions } from '../../../control/fleet/records/list-excursions.ts';
import { digestFigures } from '../../../control/fleet/records/reviews.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { seededUuid } from '../../support/seeded.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const START_MS = (Math.floor(Date.now() / HOUR_MS) - 100) * HOUR_MS;
const msOf = (hour: number): number => START_MS + hour * HOUR_MS;
const hourOf = (at?: string | null): number | null => (at ? (Date.parse(at) - START_MS) / HOUR_MS : null);

/** The rule `max-8` alerts above 8 °C or below 2 °C. They watch no device here: the tests write the alerts. */
const RULES = [3, 7, 8, 12].map((limit) =>
  thresholdRule({
    id: `max-${limit}`,
    scope: { metrics: ['temperature'], devices: ['north-1'] },
    limit,
    clear_limit: limit - 0.5,
    or_below: { limit: 2, clear_limit: 2.25 },
    duration_s: 900,
    clear_after_s: limit === 12 ? 900 : 0,
  }),
);

let stores: WorkerStores;
let region: ObservedRegion;
before(async () => {
  stores = await openWorkerStores();
  region = await ObservedRegion.open(stores, RULES);
});
after(async () => await stores[Symbol.asyncDispose]());

type Step = readonly [
  hour: number,
  kind: Transition['kind'],
  limit: number,
  more?: Partial<Transition>,
  evidence?: object,
];

/** A device with readings by hour, and the transitions of its alerts, each with the reading that held at its time. */
async function record(values: Readonly<Record<number, number>>, ...steps: readonly Step[]) {
  const device = `fridge-${seededUuid()}`;
  await new Registry(stores.database).registerDevices([deviceRegistration(device)]);
  const readings = Object.entries(values)
    .map(([hour, value]) => ({ device, metric: 'temperature', time_us: msOf(Number(hour)) * 1000, value }))
    .sort((a, b) => a.time_us - b.time_us);
  await region.send({
    device,
    readings: readings.map((each) => numberReading(each.metric, each.time_us, each.value, 'Cel')),
  });
  const latest = new Map<number, Transition>();
  for (const [hour, kind, limit, more, evidence] of steps) {
    const atUs = msOf(hour) * 1000;
    const last = kind === 'raised' ? undefined : latest.get(limit);
    const transition: Transition = {
      ...transitionRequest(kind, 0, { rule: `max-${limit}`, subject: device, status: 'Actual', at_us: atUs })
        .transition,
      alert_id: last?.alert_id ?? seededUuid(),
      version: (last?.version ?? 0) + 1,
      decided_us: atUs,
      evidence: {
        rule_version: 1,
        limit,
        readings: readings.filter((each) => each.time_us <= atUs).slice(-1),
        ...evidence,
      },
      ...more,
    };
    latest.set(limit, transition);
    await new AlertStore(stores.database).store([{ cursor: seededUuid(), transition }]);
  }
  const list = async (from = 0, to = 100) =>
    valueOf(await listExcursions(stores.database, ADMIN, device, { fromMs: msOf(from), toMs: msOf(to) }));
  return {
    list,
    /** Start, end and peak of each excursion in the report. */
    spans: async (from?: number, to?: number) =>
      (await list(from, to)).map((each) => [hourOf(each.started_at), hourOf(each.ended_at), each.peak?.value]),
    ownExcursion: async (limit: number) => {
      const stored = await findStoredAlert(stores.database, ADMIN, latest.get(limit)?.alert_id ?? '');
      const [alert] = await toApiAlerts(stores.database, ADMIN, stored ? [stored] : []);
      assert.ok(alert?.excursion);
      const { started_at: start, ended_at: end, peak } = alert.excursion;
      return { ...alert.excursion, span: [hourOf(start), hourOf(end), peak?.value] };
    },
  };
}

const handOver = (hour: number, from: number, to: number): readonly Step[] => [
  [hour, 'raised', to, {}, { replaces: `max-${from}` }],
  [hour, 'cancelled', from, {}, { replaced_by: `max-${to}` }],
];
const acknowledge = (hour: number, limit: number, note: string): Step => [
  hour,
  'updated',
  limit,
  { actor: 'operator:ana', acknowledged_by: 'ana', note },
];

test('a handover continues the excursion, from its start and with the actions of both alerts', async () => {
  const { spans, list, ownExcursion } = await record(
    { 0: 4, 1: 7.5, 2: 14, 3: 12, 9: 4 },
    [2.25, 'raised', 8],
    acknowledge(4, 8, 'door'),
    ...handOver(6, 8, 7),
    acknowledge(7, 7, 'moved'),
    [9, 'cleared', 7],
  );
  assert.deepEqual(await spans(), [[2, 9, 14]]);
  const [excursion] = await list();
  assert.deepEqual([excursion?.state, excursion?.threshold], ['cleared', 8]);
  assert.deepEqual(
    excursion?.actions.map(({ text }) => text),
    ['door', 'moved'],
  );
  assert.deepEqual((await ownExcursion(7)).span, [2, 9, 14]);
});

test('every period that an excursion touches lists all of it, also between its alerts', async () => {
  const { spans, list } = await record(
    { 0: 4, 1: 12, 20: 15, 50: 11, 90: 4 },
    [1.25, 'raised', 8],
    acknowledge(1.5, 8, 'first'),
    [2, 'cancelled', 8],
    [3, 'raised', 8],
    [4, 'cancelled', 8],
    [80, 'raised', 7],
    acknowledge(81, 7, 'last'),
    [90, 'cleared', 7],
  );
  for (const [from, to] of [
    [0, 2],
    [30, 40],
    [85, 100],
  ]) {
    assert.deepEqual(await spans(from, to), [[1, 90, 15]]);
    assert.deepEqual(
      (await list(from, to))[0]?.actions.map(({ text }) => text),
      ['first', 'last'],
    );
  }
  assert.deepEqual([await spans(0, 1), await spans(91, 100)], [[], []]);
});

test('the excursion of a cancelled alert ends where the readings recover, and the next one is another', async () => {
  const { spans } = await record(
    { 1: 12, 3: 7.75, 4: 16, 30: 7, 31: 4, 40: 13 },
    [1.25, 'raised', 8],
    [2, 'cancelled', 8],
    [41, 'raised', 8],
    [42, 'cancelled', 8],
  );
  assert.deepEqual(await spans(), [
    [1, 30, 16],
    [40, null, 13],
  ]);
});

test('a value that wider limits allowed separates two excursions', async () => {
  const { spans } = await record(
    { 1: 9, 10: 14, 12: 4 },
    [1.25, 'raised', 8],
    [2, 'cancelled', 8],
    [10.25, 'raised', 12],
    [12.25, 'cleared', 12],
  );
  assert.deepEqual(await spans(), [
    [1, null, 9],
    [10, 12, 14],
  ]);
});

test('rules that alert at once share an excursion, unlike a test, another metric and the other side', async () => {
  const otherProbe = { readings: [{ device: 'd', metric: 'other', time_us: msOf(2) * 1000, value: 9 }] };
  const { list } = await record(
    { 1: 9, 2: 14, 3: 9, 5: 0, 6: 4 },
    [1.25, 'raised', 8],
    [1.5, 'raised', 7, { status: 'Test' }],
    [2.25, 'raised', 12],
    [2.5, 'raised', 3, {}, otherProbe],
    [3.25, 'cleared', 12],
    [4, 'cancelled', 8],
    [5.25, 'raised', 8, {}, { limit: 2 }],
    [6, 'cleared', 8, {}, { limit: 2.25 }],
  );
  const listed = (await list()).map((each) => [each.status, each.metric, each.condition, hourOf(each.ended_at)].join());
  assert.deepEqual(listed.sort(), [
    'Actual,other,above,',
    'Actual,temperature,above,5',
    'Actual,temperature,below,6',
    'Test,temperature,above,',
  ]);
});

test('a new, lower limit does not swallow the excursions that had ended before it', async () => {
  const { spans } = await record(
    { 0: 5, 1: 12, 2: 5, 3: 6 },
    [1.25, 'raised', 8],
    [2, 'cleared', 8],
    [10, 'raised', 3],
  );
  assert.deepEqual(await spans(), [
    [1, 2, 12],
    [2, null, 6],
  ]);
});

test('a widened limit ends the alert at the edit, without a recovery, and a narrowed one continues it', async () => {
  const values = { 0: 4, 0.25: 4, 0.5: 4, 0.75: 4, 1: 14 };
  const widened: readonly Step[] = [
    [1.25, 'raised', 12],
    [9, 'cleared', 12, {}, { rule_version: 2, limit: 19 }],
  ];
  const ended = await (await record(values, ...widened)).ownExcursion(12);
  assert.deepEqual([ended.span, ended.ended_by_rule_change, ended.ended_after], [[1, 9, 14], true, undefined]);

  const { spans, ownExcursion } = await record(values, ...widened, [20, 'raised', 12]);
  assert.deepEqual((await ownExcursion(12)).span, [19.75, null, 14]);
  assert.deepEqual(await spans(), [[1, null, 14]]);
});

test('a move to a rule that allows the value ends the excursion at the move, under the limits that judged it', async () => {
  const { spans, list, ownExcursion } = await record(
    { 0: 4, 1: 12, 4: 7.75, 9: 4 },
    [1.25, 'raised', 8],
    ...handOver(3, 8, 7),
    [6, 'cancelled', 7, {}, { allowed_by: 'max-8', readings: [] }],
  );
  const own = await ownExcursion(7);
  assert.deepEqual([own.span, own.ended_by_rule_change], [[1, 6, 12], true]);
  assert.deepEqual(await spans(), [[1, 6, 12]]);
  const [listed] = await list();
  assert.deepEqual(
    [listed?.state, listed?.ended_by_rule_change, listed?.threshold, listed?.later_thresholds],
    ['cancelled', true, 8, [7]],
  );
});

test('a second rule that alerts within an excursion is no change of its limit', async () => {
  const { list } = await record(
    { 1: 9, 2: 14, 3: 9, 5: 4 },
    [1.25, 'raised', 8],
    [2.25, 'raised', 12],
    [3.25, 'cleared', 12],
    [5, 'cleared', 8],
  );
  assert.deepEqual(
    (await list()).map((each) => [each.threshold, each.later_thresholds]),
    [[8, undefined]],
  );
});

test('stored readings only make a recorded start earlier, and a recorded peak worse', async () => {
  const recorded = (hour: number, peak: number) => ({
    since_us: msOf(hour) * 1000,
    peak: { metric: 'temperature', value: peak, time_us: msOf(hour) * 1000 },
  });
  const spanOf = async (values: Record<number, number>) => {
    const { ownExcursion } = await record(
      values,
      [6, 'raised', 8, {}, recorded(2, 12)],
      [9, 'cleared', 8, { end_reason: 'recovered' }, recorded(2, 15)],
    );
    return (await ownExcursion(8)).span;
  };
  assert.deepEqual(await spanOf({ 0: 4, 5: 12, 9: 4 }), [2, 9, 15]);
  assert.deepEqual(await spanOf({ 0: 4, 1: 10, 3: 16, 5: 12, 9: 4 }), [1, 9, 16]);
});

test("a formula's alerts are listed, but those of earlier releases leave the digest as it was", async () => {
  const formula = { text: '2 * t', is_condition: false, unit: 'K', inputs: [] };
  const alertOf = (hour: number, evidence: object): readonly Step[] => [
    [hour, 'raised', 20, { rule_kind: 'formula' }, { formula, measure: 24, ...evidence }],
    [hour + 1, 'cleared', 20, { rule_kind: 'formula' }, { formula, measure: 8, ...evidence }],
  ];
  const peak = { metric: 'temperature', value: 30, time_us: msOf(5.5) * 1000 };
  const { list, spans } = await record(
    { 0: 4, 1: 12, 9: 4 },
    [1.25, 'raised', 8],
    ...alertOf(2, {}),
    ...alertOf(5, { since_us: msOf(4) * 1000, peak }),
    [9, 'cleared', 8],
  );
  assert.deepEqual(await spans(), [
    [1, 9, 12],
    [2, 3, undefined],
    [4, 6, 30],
  ]);
  const excursions = await list();
  assert.deepEqual(excursions[2]?.formula, { text: '2 * t', unit: 'K' });
  const digestOf = (count: number) => digestFigures({ id: 'a', metrics: [], excursions: excursions.slice(0, count) });
  assert.equal(digestOf(2), digestOf(1));
  assert.notEqual(digestOf(3), digestOf(1));
});

test('the crossings of a recurrence share a group from the third on, and so do the alerts of an outage', async () => {
  const [recurrence, outage] = [seededUuid(), seededUuid()];
  const cross = (hour: number, more: Partial<Transition>): Step[] => [
    [hour, 'raised', 8, more],
    [hour + 1, 'cleared', 8, more],
  ];
  const values = { 0: 4, 1: 9, 2: 4, 3: 9, 4: 4, 5: 9, 6: 4 };
  const groupsOf = async ({ list }: Awaited<ReturnType<typeof record>>) => (await list()).map(({ group }) => group);
  const first = seededUuid();
  const twice = await record(values, ...cross(1, { alert_id: first }), ...cross(3, { recurrence: first, crossing: 2 }));
  assert.deepEqual(await groupsOf(twice), [undefined, undefined]);
  const thrice = await record(
    values,
    ...cross(1, { alert_id: recurrence }),
    ...cross(3, { recurrence, crossing: 2 }),
    ...cross(5, { recurrence, crossing: 3 }),
  );
  assert.deepEqual(await groupsOf(thrice), [recurrence, recurrence, recurrence]);

  await stores.database.query(
    `WITH offline AS (UPDATE alerts SET rule_kind = 'absence' WHERE id = $1 RETURNING subject, raised_at, ended_at),
       outage AS (INSERT INTO outages (id, cause, began_at) SELECT $2, 'site', raised_at FROM offline)
     INSERT INTO outage_devices (outage_id, device_id, silent_since, back_at) SELECT $2, * FROM offline`,
    [first, outage],
  );
  assert.deepEqual(await groupsOf(twice), [outage, undefined]);
});
