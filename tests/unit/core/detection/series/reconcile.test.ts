/** What the random histories of series-histories.test.ts leave out: other kinds, units, levels, mutes and clocks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../../support/harbour.ts';
import { tellHistory, type HistoryStep, type HistoryWorld } from '../../../../support/shard-history.ts';

const COMMON = { id: 'rule', version: 1, severity: 'Minor', headline: 'Rule' };
const LIMITS = { scope: { metrics: ['x'] }, when: 'above', limit: 10, clear_limit: 10 };
const SEVERE = { severity: 'Severe', limit: 20, clear_limit: 20 };

const rule = (changes = {}) => ruleSchema.parse({ ...COMMON, kind: 'threshold', ...LIMITS, ...changes });
const edit = (at: number, changes = {}): HistoryStep => ({ at, rules: [rule({ version: at, ...changes })] });
const send = (at: number, value: number, metric = 'x'): HistoryStep => ({ at, readings: [[metric, at, value]] });

/** Also with a takeover after every step. */
async function assertTold(steps: readonly HistoryStep[], expected: readonly string[], world?: HistoryWorld) {
  const all = [...steps, { at: (steps.at(-1)?.at ?? 0) + 1000 }];
  assert.deepEqual(await tellHistory([], all, {}, world), expected);
  assert.deepEqual(await tellHistory([], all, { keptBehind: 0 }, world), expected);
}

test('a level that is added or removed changes the severity without a reading', async () => {
  const steps = [edit(1), send(2, 30), edit(10, { levels: [SEVERE] }), { at: 15 }, edit(20)];
  await assertTold(steps, ['raised@2', 'updated@10 Severe', 'updated@20']);
});

test("an edit of the rule's severity updates its alert without a reading, and only once", async () => {
  const steps = [edit(1), send(2, 30), edit(10, { severity: 'Extreme' }), { at: 15 }, send(16, 31), send(20, 1)];
  await assertTold(steps, ['raised@2', 'updated@10 Extreme', 'cleared@20 Extreme']);
});

test('an alert over two metrics lasts while the one that raised it is in the rule', async () => {
  const scoped = (...metrics: string[]) => ({ scope: { metrics } });
  const start = [edit(1, scoped('x', 'y')), send(2, 1, 'y'), send(3, 30)];
  await assertTold([...start, edit(10, scoped('x'))], ['raised@3']);
  await assertTold([...start, edit(10, scoped('y'))], ['raised@3', 'cancelled@10']);
});

test('an alert of any kind is cancelled when its rule can no longer read the metric', async () => {
  const other = { scope: { metrics: ['missing'] } };
  await assertTold([edit(1), send(2, 30), edit(10, { unit: 'Cel' })], ['raised@2', 'cancelled@10']);
  const rate = { kind: 'rate', over_s: 2 };
  const rising = [edit(1, rate), send(2, 0), send(4, 50), edit(10, { ...rate, ...other })];
  await assertTold(rising, ['raised@4', 'cancelled@10']);
  const silent = (changes = {}) =>
    ruleSchema.parse({ ...COMMON, kind: 'absence', absent_s: 5, scope: LIMITS.scope, ...changes });
  const steps = [
    { at: 1, rules: [silent()] },
    send(2, 0),
    { at: 9 },
    { at: 10, rules: [silent({ version: 2, ...other })] },
  ];
  await assertTold(steps, ['raised@7', 'cancelled@10']);
});

test('a first rule judges an upload that is older than the held value as the past', async () => {
  const upload: HistoryStep = { at: 1010, readings: [['x', 100, 30]] };
  await assertTold([send(1000, 1), edit(1005), upload], ['past@100-1000']);
});

test('a value that was uploaded late starts a duration at the change, unless it is over a day old', async () => {
  const uploadedAt = (at: number): HistoryStep => ({ at, readings: [['x', 0, 30]] });
  await assertTold([uploadedAt(7200), edit(7300, { duration_s: 60 })], ['raised@7360']);
  await assertTold([uploadedAt(90_000), edit(90_100)], []);
});

test('a reading from the future, or a clock that is set back, hides no later value', async () => {
  const ahead: HistoryStep = { at: 2, readings: [['x', 200, 1]] };
  await assertTold([ahead, send(5, 30), edit(10)], ['raised@10']);
  const setBack: HistoryStep = { at: 510, created: 410, readings: [['x', 410, 30]] };
  await assertTold([send(500, 1), setBack, edit(520)], ['raised@420']);
});

test('a muted rule takes no alert over, and raises its own when the mute ends', async () => {
  const muted = rule({ id: 'next', mutes: [{ until: '2023-11-14T22:14:20Z' }] });
  const swap = { at: 10, rules: [rule({ version: 2, enabled: false }), muted] };
  await assertTold([edit(1), send(2, 30), swap], ['raised@2', 'cancelled@10', 'raised@60']);
});

test('a cancellation names the wider limit that allows the current value, but not one that already applied', async () => {
  const wider = rule({ id: 'wider', limit: 20, clear_limit: 20 });
  const swap = { at: 10, rules: [rule({ version: 2, enabled: false }), wider] };
  await assertTold([edit(1), send(2, 30), send(4, 15), swap], ['raised@2', 'cancelled@10 for wider']);
  await assertTold([{ at: 1, rules: [rule(), wider] }, send(2, 15), swap], ['raised@2', 'cancelled@10']);
});

test('a disabled device forgets its values', async () => {
  const steps = [send(2, 30), { at: 4, devices: [{ disabled: true }] }, { at: 6, devices: [{}] }, edit(10)];
  await assertTold(steps, []);
});

test('a first geofence finds a ship that has already left', async () => {
  const fence = ruleSchema.parse({ ...COMMON, kind: 'geofence', zone: 'harbour', when: 'outside', duration_s: 30 });
  const steps: HistoryStep[] = [
    { at: 2, position: [2, 0, 0] },
    { at: 10, rules: [fence] },
  ];
  await assertTold(steps, ['raised@40'], { areas: new Map([['harbour', HARBOUR]]) });
});
