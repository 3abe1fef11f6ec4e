import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { HISTORY_START_S, packOfStep, tellHistory, type HistoryStep } from '../../../../support/shard-history.ts';
import { DEVICE } from '../../../../support/series/play-history.ts';
import { ShardInMemory } from '../../../../support/series/shard-in-memory.ts';

const COMMON = { id: 'rule', version: 1, severity: 'Minor', headline: 'Rule' };
const LIMITS = { scope: { metrics: ['x'] }, when: 'above', limit: 30, clear_limit: 29 };
const SUM = { kind: 'formula', formula: 'a + b', inputs: { a: { metric: 'x' }, b: { metric: 'y' } }, scope: {} };
const RATE = { kind: 'rate', over_s: 10, limit: 1, clear_limit: 1 };

const msOf = (timeS: number): number => (HISTORY_START_S + timeS) * 1000;
const MUTED = { mutes: [{ until: new Date(msOf(100)).toISOString() }] };

const rule = (changes = {}) => ruleSchema.parse({ ...COMMON, kind: 'threshold', ...LIMITS, ...changes });
const edit = (at: number, changes = {}): HistoryStep => ({ at, rules: [rule({ version: at, ...changes })] });
const send = (at: number, value: number, metric = 'x'): HistoryStep => ({ at, readings: [[metric, at, value]] });
const voidOf = (timeS: number, metric = 'x') => ({
  voided: [{ metric, from_ms: msOf(timeS), to_ms: msOf(timeS + 1) }],
});
const remove = (at: number, timeS: number, metric = 'x'): HistoryStep => ({ at, devices: [voidOf(timeS, metric)] });

/** Also with a restart of the worker after every step. */
async function assertTold(steps: readonly HistoryStep[], expected: readonly string[]): Promise<void> {
  const all = [...steps, { at: 1000 }];
  assert.deepEqual(await tellHistory([], all), expected);
  assert.deepEqual(await tellHistory([], all, { keptBehind: 0 }), expected);
}

test('a deleted value raises nothing under a new or edited limit, or at another site', async () => {
  const tested = [send(2, 21), send(5, 97), remove(10, 5)];
  await assertTold([...tested, edit(20)], []);
  await assertTold([edit(1, { limit: 100 }), ...tested, edit(20)], []);
  const atSite = edit(1, { scope: { metrics: ['x'], zones: ['north'] } });
  await assertTold([atSite, ...tested, { at: 20, devices: [{ ...voidOf(5), zones: ['north'] }] }], []);
  await assertTold([send(5, 97), { ...remove(10, 5), ...edit(10) }], []);
});

test('other metrics and later readings still count, and an undo restores no value', async () => {
  await assertTold([send(5, 97), remove(10, 5, 'y'), edit(20)], ['raised@20']);
  await assertTold([send(5, 97), remove(10, 5), send(15, 35), edit(20)], ['raised@20']);
  await assertTold([send(5, 97), remove(10, 5), { at: 15, devices: [{}] }, edit(20)], []);
});

test('a replay skips a deleted reading, but one that arrives after the deletion is evaluated', async () => {
  const steps = [send(5, 97), { ...remove(10, 5), ...edit(10) }, { at: 1000 }];
  assert.deepEqual(await tellHistory([], steps, { keptBehind: 2 }), []);
  await assertTold([edit(1), remove(10, 5), { at: 30, readings: [['x', 5, 35]] }], ['raised@5']);
});

test('a duration neither ends on a deleted reading nor counts from one', async () => {
  const slow = edit(1, { duration_s: 60 });
  await assertTold([slow, send(5, 97), remove(10, 5)], []);
  await assertTold([slow, send(5, 97), remove(10, 5), send(20, 35)], ['raised@80']);
  await assertTold([slow, send(5, 97), send(20, 35), remove(30, 5)], ['raised@80']);
  await assertTold([slow, send(5, 35), send(10, 97), send(20, 35), remove(30, 10)], ['raised@65']);
  await assertTold([edit(1, { lateness_s: 30 }), send(5, 97), remove(10, 5)], []);
});

test('a duration that a deleted reading began is not handed to a later rule', async () => {
  const off = edit(25, { enabled: false });
  const steps = [edit(1, { duration_s: 60 }), send(5, 97), send(20, 35), off, remove(30, 5)];
  await assertTold([...steps, edit(40, { duration_s: 60 })], ['raised@100']);
});

test('an alert stays, but a deleted reading neither repeats, worsens, ends nor hands it over', async () => {
  await assertTold(
    [edit(1, { repeat_every_s: 60 }), send(5, 97), remove(10, 5), send(900, 21)],
    ['raised@5', 'cleared@900'],
  );
  const levels = [{ severity: 'Severe', limit: 50, clear_limit: 50 }];
  await assertTold([edit(1, { duration_s: 10, levels }), send(5, 35), send(20, 97), remove(25, 20)], ['raised@15']);
  await assertTold([edit(1, { clear_after_s: 60 }), send(5, 35), send(20, 0), remove(25, 20)], ['raised@5']);
  const swap = { at: 20, rules: [rule({ version: 2, enabled: false }), rule({ id: 'next' })] };
  await assertTold([edit(1), send(5, 97), remove(10, 5), swap], ['raised@5', 'cancelled@20']);
});

test('the end of a mute raises only what the remaining readings support', async () => {
  await assertTold([edit(1, MUTED), send(5, 97), remove(10, 5)], []);
  await assertTold([edit(1, MUTED), send(5, 97), remove(10, 5), edit(20)], []);
  await assertTold([edit(1, MUTED), send(5, 97), send(8, 29.5), remove(10, 5)], []);
  await assertTold([edit(1, { ...MUTED, clear_after_s: 60 }), send(5, 97), remove(10, 5), send(90, 21)], []);
  await assertTold([edit(1, MUTED), send(5, 97), send(8, 35), remove(10, 5)], ['raised@100']);
  const both = edit(1, { ...MUTED, scope: { metrics: ['x', 'y'] } });
  await assertTold([both, send(5, 97), send(8, 35, 'y'), remove(10, 5)], ['raised@100']);
});

test('a formula does not compute with a deleted input', async () => {
  await assertTold([send(2, 1, 'y'), send(5, 97), remove(10, 5), edit(20, SUM), send(30, 2, 'y')], []);
  const tested = [send(2, 1, 'y'), send(5, 97), send(8, 2, 'y'), remove(15, 5)];
  await assertTold([edit(1, { ...SUM, duration_s: 60 }), ...tested], []);
  await assertTold([edit(1, { ...SUM, ...MUTED }), ...tested], []);
  await assertTold([edit(1, { ...SUM, duration_s: 60 }), ...tested, send(20, 35)], ['raised@80']);
});

test('a rate is not measured from a deleted reading', async () => {
  const tested = [send(2, 20), send(12, -100), remove(15, 12), send(22, 20)];
  await assertTold([edit(1, RATE), ...tested, send(32, 20), send(42, 50)], ['raised@42']);
  await assertTold([edit(1, { ...RATE, sends_changes: true }), ...tested], []);
});

/** The peaks of the alerts that are raised when maintenance ends, after the reading at 20 s was deleted. */
function peaksAfterMaintenance(readings: readonly HistoryStep[]): unknown[] {
  const shard = new ShardInMemory();
  const place = { site: null, owner: null, position: null, zones: [], tags: [] };
  const device = { id: DEVICE, class: 'fixed', disabled: false, ...place, keys: {}, metrics: {} };
  const maintenance = { from_ms: msOf(0), until_ms: msOf(100) };
  shard.project([rule()], device, maintenance);
  shard.work(msOf(1) * 1000);
  for (const step of readings) shard.append(packOfStep(step));
  shard.project([rule()], { ...device, zones: [], ...voidOf(20) }, maintenance);
  for (const atS of [50, 200]) shard.work(msOf(atS) * 1000);
  return shard.told.map(({ evidence }) => evidence.peak?.value);
}

test('the end of maintenance neither raises on a deleted reading nor gives it as the peak', () => {
  assert.deepEqual(peaksAfterMaintenance([send(20, 97)]), []);
  assert.deepEqual(peaksAfterMaintenance([send(10, 35), send(20, 97), send(30, 36)]), [36]);
});
