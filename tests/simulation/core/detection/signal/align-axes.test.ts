import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  serialiseDetectionCheckpoint,
  parseDetectionCheckpoint,
} from '../../../../../contracts/redis/detect-checkpoint.ts';
import { DetectionReplay, type ReplayPack } from '../../../../../core/detection/engine/detection-replay.ts';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import type { NumericReading } from '../../../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { RULE_TEMPLATES } from '../../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';
import { readRecordedDataset } from '../../../../../measure/bench/detection/network-folder.ts';
import { recordedPacks, RECORDINGS } from '../../../../support/recorded-packs.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';
import { skipWithout } from '../../../../support/outside-data.ts';
import { sweep } from '../../../../support/sweeps.ts';

const AXES = ['acc_x', 'acc_y', 'acc_z'];
const START_US = 1_790_000_000e6;
const TARGET = { device: 'dev-1', zones: [], tags: [] };

const shippedRules = (trigger: object = {}): readonly Rule[] =>
  (RULE_TEMPLATES.find(({ id }) => id === 'earthquake-sparse')?.rules ?? []).map((rule) =>
    ruleSchema.parse({ version: 1, ...rule, ...(rule['kind'] === 'deviation' && trigger) }),
  );

/** Turns the readings of one aligned message into the messages that a device sends. */
type Layout = (readings: readonly NumericReading[]) => readonly (readonly NumericReading[])[];
const aligned: Layout = (readings) => [readings];
const separate: Layout = (readings) => AXES.map((axis) => readings.filter(({ metric }) => metric === axis));
const skewed = (readings: readonly NumericReading[]): readonly NumericReading[] =>
  readings.map((reading) => ({ ...reading, timeUs: reading.timeUs + 1000 * AXES.indexOf(reading.metric) }));
const LAYOUTS: Readonly<Record<string, Layout>> = {
  'in separate messages': separate,
  'a millisecond apart': (readings) => [skewed(readings)],
  'in separate messages, last axis first, and a millisecond apart': (readings) =>
    separate(skewed(readings)).toReversed(),
};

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

const OPENEEW = join(RECORDINGS, 'openeew');
/** All six recordings instead of the first. */
const IS_FULL = process.env['TELLTALE_TEST_FULL_REPLAY'] === 'true';
/** The last layout differs from the aligned one in every way. */
const RECORDED_LAYOUTS = sweep({ sample: Object.entries(LAYOUTS).slice(-1), whole: Object.entries(LAYOUTS) });

test(
  'recorded earthquakes raise the same alerts in every layout, and none when late',
  { skip: skipWithout(OPENEEW) },
  async () => {
    const { devices, quakes } = readRecordedDataset(OPENEEW);
    for (const { path, recording, originUs } of IS_FULL ? quakes : quakes.slice(0, 1)) {
      const packs: ReplayPack[] = [];
      // Long enough for the rule to settle, and to detect.
      for await (const pack of recordedPacks(path)) if (Math.abs(pack.arrivedUs - originUs) < 40e6) packs.push(pack);
      const raisedAt = (layout: Layout, delayUs = 0): readonly number[] => {
        const run = new DetectionReplay(shippedRules(), devices);
        return packs
          .flatMap(({ device, arrivedUs, readings }) =>
            layout(readings).flatMap((part) => run.receive({ device, arrivedUs: arrivedUs + delayUs, readings: part })),
          )
          .flatMap(({ of, nowUs, transition }) => (of === 'quorum' && transition.kind === 'raised' ? [nowUs] : []));
      };
      const raised = raisedAt(aligned);
      assert.notDeepEqual(raised, [], recording);
      for (const [name, layout] of RECORDED_LAYOUTS) assert.deepEqual(raisedAt(layout), raised, `${recording} ${name}`);
      assert.deepEqual(raisedAt(aligned, 90e6), [], `${recording} 90 s late`);
    }
  },
);
