import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  serialiseDetectionCheckpoint,
  parseDetectionCheckpoint,
} from '../../../../../contracts/redis/detect-checkpoint.ts';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import type { NumericReading } from '../../../../../core/detection/engine/reading-evaluation.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';
import { aligned, AXES, LAYOUTS, separate, shippedRules, type Layout } from '../../../../support/axis-layouts.ts';

const START_US = 1_790_000_000e6;
const TARGET = { device: 'dev-1', zones: [], tags: [] };

/** One second at 100 Hz; it shakes from second 30 on. */
function measure(second: number): readonly NumericReading[] {
  return Array.from({ length: 100 }, (_, index) => second * 100 + index).flatMap((sample) =>
    AXES.map((metric, axis) => {
      const value = (second < 30 ? 0.001 : 0.3) * Math.sin(sample * (0.7 + axis / 5));
      return { device: TARGET.device, metric, timeUs: START_US + sample * 10_000, value };
    }),
  );
}

function trigger(layout: Layout, { rule = {}, restarts = false } = {}) {
  const rules = new RuleIndex(shippedRules(rule).filter(({ kind }) => kind === 'deviation'));
  let detector = new Detector(new DeviceRuleEngine());
  const found = [];
  const hash: Record<string, string> = {};
  for (let second = 0; second < 34; second += 1) {
    const atUs = START_US + (second + 1) * 1e6;
    for (const readings of layout(measure(second))) {
      const times = { arrivedUs: atUs, receivedUs: atUs, createdUs: atUs };
      const { caused } = detector.receive(TARGET, rules, { ...times, readings: columnsOf(readings) });
      found.push(...caused.map(({ transition: { kind, atUs: foundUs, burst } }) => ({ kind, foundUs, burst })));
      if (!restarts) continue;
      Object.assign(hash, serialiseDetectionCheckpoint({ position: '0', states: detector.states.takeChanged() }));
      detector = new Detector(new DeviceRuleEngine(parseDetectionCheckpoint(hash).states));
    }
  }
  return { found, health: detector.sensors.of(TARGET.device).state };
}

const expected = trigger(aligned).found;

for (const [name, layout] of Object.entries(LAYOUTS)) {
  test(`axes ${name} trigger exactly as aligned ones, also when the worker restarts after each message`, () => {
    assert.equal(expected[0]?.kind, 'raised');
    const { found, health } = trigger(layout);
    assert.deepEqual([found, health.skipped], [expected, []]);
    assert.deepEqual(trigger(layout, { restarts: true }).found, expected);
  });

  test(`axes ${name} trigger as aligned ones in a rule with lateness_s`, () => {
    assert.deepEqual(trigger(layout, { rule: { lateness_s: 1.5 } }).found[0], expected[0]);
  });
}

test('a lost message of one axis costs its own samples only, and the others are counted as skipped', () => {
  const isLost = ([first]: readonly NumericReading[]): boolean =>
    first?.metric === 'acc_y' && first.timeUs === START_US + 25e6;
  const { found, health } = trigger((readings) => separate(readings).filter((each) => !isLost(each)));
  assert.deepEqual([found[0]?.kind, found[0]?.burst?.onsetUs], ['raised', expected[0]?.burst?.onsetUs]);
  assert.deepEqual(
    [health.skipped.map(({ reason, count }) => [reason, count]), health.problems],
    [[['missing_axis', 200]], []],
  );
});

test('a device that never sends one axis is reported', () => {
  for (const rule of [{}, { lateness_s: 1.5 }]) {
    const { found, health } = trigger((readings) => separate(readings).slice(0, 2), { rule });
    assert.deepEqual(found, []);
    assert.deepEqual(
      health.problems.map((problem) => problem.kind === 'skipped' && problem.reason),
      ['missing_axis'],
    );
  }
});
