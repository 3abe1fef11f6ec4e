import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { evaluateTimer, nextTimerDueUs } from '../../../../../core/detection/evaluation/evaluate-timer.ts';
import { evaluateRule } from '../../../../../core/detection/evaluation/evaluate.ts';
import { initialRuleState } from '../../../../../core/detection/kinds/rule-state.ts';
import {
  bufferReading,
  flushReorderBuffer,
  reorderFlushDueUs,
  type ReorderBuffer,
} from '../../../../../core/detection/state/reorder-buffer.ts';
import type { NumericReading } from '../../../../../core/detection/state/reading-evaluation.ts';
import type { ConditionRule } from '../../../../../core/detection/kinds/condition-kinds.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { throughCheckpoint } from '../../../../support/rule-history.ts';

const LATENESS_S = 10;

function ruleOf(kind: string, changes: Record<string, unknown> = {}): ConditionRule {
  return deviceRuleSchema.parse({
    kind,
    id: 'late',
    version: 1,
    scope: { metrics: ['x', 'y'] },
    severity: 'Minor',
    headline: 'Late',
    when: 'above',
    limit: 5,
    clear_limit: 2,
    duration_s: 1,
    lateness_s: LATENESS_S,
    levels: [{ severity: 'Severe', limit: 8, clear_limit: 6 }],
    ...changes,
  }) as ConditionRule;
}

const RULES = [
  ruleOf('threshold'),
  ruleOf('rate', { over_s: 2, limit: 1, clear_limit: 0.5, levels: [] }),
  ruleOf('deviation', { measure: 'z_score', long_s: 2, noise_floor: 0.5, scope: { metrics: ['x'] }, levels: [] }),
];

/** What a rule says of readings in the order of their arrival, once all that waits has been let go. */
function replay(rule: ConditionRule, readings: readonly NumericReading[], restart: boolean): unknown {
  let state = initialRuleState(rule, false);
  const told: unknown[] = [];
  const arrivedUs = 1_000_000_000;
  for (const reading of readings) {
    const result = evaluateRule(rule, state, reading, { arrivedUs, areaOf: () => undefined });
    state = restart ? throughCheckpoint(result.state) : result.state;
    told.push(...result.transitions.map(({ transition }) => transition));
  }
  const nowUs = arrivedUs + 1000e6;
  for (;;) {
    const due = nextTimerDueUs(rule, 'dev-1', state);
    if (due === undefined || due >= nowUs) break;
    const result = evaluateTimer(rule, state, 'dev-1', due, nowUs, () => undefined);
    assert.notDeepEqual(result.state, state, 'what was due has changed something');
    state = result.state;
    told.push(...result.transitions.map(({ transition }) => transition));
  }
  return told;
}

const arrivals = fc.array(
  fc.record({
    timeS: fc.integer({ min: 100, max: 160 }),
    metric: fc.constantFrom('x', 'y'),
    value: fc.integer({ min: 0, max: 10 }),
    /** How much later it comes than an immediate one would. */
    delayS: fc.double({ min: 0, max: LATENESS_S - 0.001, noNaN: true }),
  }),
  { minLength: 1, maxLength: 60 },
);

test('whatever order readings come in, within the lateness, what is told is the same as in the order of their times', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...RULES), arrivals, fc.boolean(), (rule, given, restart) => {
      const readings = given.map(({ timeS, metric, value, delayS }) => ({
        reading: { device: 'dev-1', metric, timeUs: timeS * 1e6, value },
        arrivesS: timeS + delayS,
      }));
      const inTime = [...readings].sort((a, b) => a.reading.timeUs - b.reading.timeUs);
      const asTheyCome = [...readings].sort((a, b) => a.arrivesS - b.arrivesS);
      const expected = replay(
        rule,
        inTime.map(({ reading }) => reading),
        false,
      );
      assert.deepEqual(
        replay(
          rule,
          asTheyCome.map(({ reading }) => reading),
          restart,
        ),
        expected,
      );
      const twice = asTheyCome.flatMap(({ reading }) => [reading, reading]);
      assert.deepEqual(replay(rule, twice, restart), expected);
    }),
    { numRuns: 150 },
  );
});

test('no more readings wait than can be kept: the oldest are let go', () => {
  const [rule] = RULES;
  assert.ok(rule !== undefined);
  let state = initialRuleState(rule, false);
  for (let index = 0; index < 5000; index += 1) {
    const reading = { device: 'dev-1', metric: 'x', timeUs: 1e9 + index, value: 0 };
    state = evaluateRule(rule, state, reading, { arrivedUs: 0, areaOf: () => undefined }).state;
  }
  assert.ok('waiting' in state && state.waiting?.length === 1000);
});

const at = (timeS: number, metric = 'x'): NumericReading => ({
  device: 'dev-1',
  metric,
  timeUs: timeS * 1e6,
  value: 1,
});
/** Each comes a second after its time, and waits for ten. */
const take = (before: ReorderBuffer, reading: NumericReading, latenessS = LATENESS_S) =>
  bufferReading(before, reading, latenessS * 1e6, { arrivedUs: reading.timeUs + 1e6 });
const waiting = ({ readings, buffer: left }: ReturnType<typeof bufferReading>) => [
  readings.map(({ metric, timeUs }) => `${metric}${timeUs / 1e6}`).join(),
  left?.waiting?.map(({ metric, timeUs }) => `${metric}${timeUs / 1e6}`).join(),
  left?.watermarkUs,
];

test('a reading waits for one that is so much newer, and what comes at the watermark is too late', () => {
  const first = take({}, at(100));
  assert.deepEqual(first, {
    readings: [],
    buffer: { waiting: [{ metric: 'x', timeUs: 100e6, value: 1 }], watermarkUs: 90e6, arrivedUs: 101e6 },
    delayUs: 1e6,
  });
  const before = first.buffer;
  assert.deepEqual(waiting(take(before, at(90))), ['', undefined, undefined]);
  assert.deepEqual(waiting(take(before, at(90.5))), ['', 'x90.5,x100', 90e6]);
  assert.deepEqual(waiting(take(before, at(100))), ['', undefined, undefined], 'the same again');
  assert.deepEqual(waiting(take(before, at(100, 'a'))), ['', 'a100,x100', 90e6]);
  assert.deepEqual(waiting(take(before, at(109.9))), ['', 'x100,x109.9', 99.9e6]);
  assert.deepEqual(waiting(take(before, at(110))), ['x100', 'x110', 100e6]);
  assert.deepEqual(waiting(take(before, at(101), 0)), ['x100,x101', undefined, 101e6], 'nothing is to wait any more');
});

test('one that is ahead of its envelope makes nothing late that comes behind that', () => {
  const ahead = bufferReading({}, at(200), 10e6, { arrivedUs: 101e6, reachedUs: 105e6 });
  assert.deepEqual([waiting(ahead), ahead.buffer?.reachedUs], [['', 'x200', 95e6], 105e6]);
  const gone = flushReorderBuffer(ahead.buffer ?? {}, 'dev-1');
  assert.deepEqual(gone, { readings: [at(200)], buffer: { watermarkUs: 105e6 }, delayUs: -99e6 });
});

test('what waits is let go when nothing has come for as long', () => {
  const { buffer: left = {} } = take({}, at(100));
  assert.equal(reorderFlushDueUs(left, 10e6), 111e6);
  assert.equal(reorderFlushDueUs({}, 10e6), undefined);
  assert.deepEqual(flushReorderBuffer(left, 'dev-1'), {
    readings: [at(100)],
    buffer: { watermarkUs: 100e6 },
    delayUs: 1e6,
  });
  assert.deepEqual(flushReorderBuffer({}, 'dev-1'), { readings: [], buffer: undefined, delayUs: 0 });
});
