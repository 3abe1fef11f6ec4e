import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serialiseTriggerLogEntry, parseTriggerLogEntry } from '../../../../../contracts/redis/trigger.ts';
import type { RuleState } from '../../../../../core/detection/kinds/rule-state.ts';
import { buildQuorumTransition, severityOfPeaks } from '../../../../../core/detection/quorum/quorum-event.ts';
import { triggerFromTransition } from '../../../../../core/detection/quorum/trigger-messages.ts';
import type { Trigger } from '../../../../../core/detection/quorum/trigger.ts';
import type { RuleTransition } from '../../../../../core/detection/state/reading-evaluation.ts';
import { deviceRuleSchema, quorumRuleSchema, type DeviceRule } from '../../../../../core/detection/rules/rule.ts';
import { evaluateReading, throughCheckpoint } from '../../../../support/rule-history.ts';

function ruleWith(members: Record<string, unknown>): DeviceRule {
  return deviceRuleSchema.parse({
    kind: 'threshold',
    id: 'rule',
    version: 1,
    scope: { metrics: ['value'] },
    severity: 'Minor',
    headline: 'Beyond its limit',
    when: 'above',
    ...members,
  });
}

interface Step {
  readonly atS: number;
  readonly value: number;
  readonly unit?: string;
  readonly rule?: DeviceRule;
  readonly metric?: string;
}

/** Each step goes through a checkpoint. */
function run(first: DeviceRule, steps: readonly Step[]): readonly RuleTransition[] {
  let state: RuleState | undefined;
  return steps.flatMap(({ atS, value, unit, rule = first, metric = 'value' }) => {
    const reading = { device: 'dev-1', metric, timeUs: atS * 1e6, value, unit };
    const after = evaluateReading(rule, state, reading);
    state = throughCheckpoint(after.state);
    return after.transition ?? [];
  });
}

test('limits are in the unit of the rule, and so is the evidence', () => {
  const rule = ruleWith({ unit: 'ppm', limit: 1000, clear_limit: 800 });
  const found = run(rule, [
    { atS: 1, value: 0.001, unit: '/' },
    { atS: 2, value: 0.0018, unit: '/' },
    { atS: 3, value: 0.0008, unit: '/' },
  ]);
  assert.deepEqual(
    found.map(({ kind, evidence }) => [kind, evidence.unit, evidence.limit, evidence.readings[0]?.value]),
    [
      ['raised', 'ppm', 1000, 1800],
      ['cleared', 'ppm', 800, 800],
    ],
  );
});

test('levels are in the unit of the rule', () => {
  const levels = [{ severity: 'Extreme', limit: 120, clear_limit: 115 }];
  const rule = ruleWith({ unit: 'degF', limit: 100, clear_limit: 95, levels });
  const found = run(rule, [
    { atS: 1, value: 40, unit: 'Cel' },
    { atS: 2, value: 322.15, unit: 'K' },
  ]);
  assert.deepEqual(
    found.map(({ severity, evidence }) => [severity, evidence.limit, evidence.readings[0]?.value]),
    [
      ['Minor', 100, 104],
      ['Extreme', 120, 120.2],
    ],
  );
});

test('a rule without a unit is in that of the metric, and its evidence as it was', () => {
  const [raised] = run(ruleWith({ limit: 1000, clear_limit: 800 }), [{ atS: 1, value: 101_300, unit: 'Pa' }]);
  assert.deepEqual(raised?.evidence, {
    rule_version: 1,
    limit: 1000,
    since_us: 1e6,
    side: 'above',
    peak: { metric: 'value', value: 101_300, time_us: 1e6 },
    readings: [{ device: 'dev-1', metric: 'value', time_us: 1e6, value: 101_300 }],
  });
});

test('a metric without a unit is taken for what the rule says, one of another quantity is not looked at', () => {
  const rule = ruleWith({ unit: 'hPa', limit: 1000, clear_limit: 800 });
  assert.equal(run(rule, [{ atS: 1, value: 1013 }]).length, 1);
  assert.equal(run(rule, [{ atS: 1, value: 101_300, unit: 'V' }]).length, 0);
});

test('a rate is a change of the rule’s unit in a second', () => {
  const rule = ruleWith({ kind: 'rate', unit: 'l', limit: 0.2, clear_limit: 0.1, over_s: 60 });
  const [raised] = run(rule, [
    { atS: 0, value: 1, unit: 'm3' },
    { atS: 60, value: 1.015, unit: 'm3' },
  ]);
  assert.equal(raised?.evidence.measure, 0.25);
  assert.deepEqual(
    raised.evidence.readings.map(({ value }) => value),
    [1000, 1015],
  );
});

test('metrics of one vector may be stored in different units', () => {
  const scope = { metrics: ['x', 'y'] };
  const common = { kind: 'deviation', scope, unit: 'mm', measure: 'z_score', long_s: 1, noise_floor: 1 };
  const rule = ruleWith({ ...common, limit: 100, clear_limit: 50 });
  const found = run(
    rule,
    [0, 0.5, 1, 1.5, 2].flatMap((atS) => {
      const value = atS === 2 ? 300 : 0;
      return [
        { atS, metric: 'x', value, unit: 'mm' },
        { atS, metric: 'y', value: value / 1000, unit: 'm' },
      ];
    }),
  );
  assert.deepEqual(
    found[0]?.evidence.readings.map(({ value }) => value),
    [300, 300],
  );
});

test('a rate whose rule gets another unit begins anew, and takes no litres for cubic metres', () => {
  const members = { kind: 'rate', limit: 1, clear_limit: 0.5, over_s: 60 };
  const found = run(ruleWith(members), [
    { atS: 0, value: 5, unit: 'm3' },
    { atS: 60, value: 5.001, unit: 'm3', rule: ruleWith({ ...members, unit: 'l' }) },
    { atS: 120, value: 5.002, unit: 'm3', rule: ruleWith({ ...members, unit: 'l' }) },
  ]);
  assert.deepEqual(found, []);
});

test('what lasts goes on when the rule gets a unit, and what is raised stays', () => {
  const plain = ruleWith({ limit: 100_000, clear_limit: 90_000, duration_s: 60 });
  const inHpa = ruleWith({ unit: 'hPa', limit: 1000, clear_limit: 900, duration_s: 60 });
  const found = run(plain, [
    { atS: 0, value: 101_300, unit: 'Pa' },
    { atS: 60, value: 101_300, unit: 'Pa', rule: inHpa },
    { atS: 61, value: 101_300, unit: 'Pa', rule: plain },
    { atS: 62, value: 80_000, unit: 'Pa', rule: inHpa },
  ]);
  assert.deepEqual(
    found.map(({ kind, atUs }) => [kind, atUs / 1e6]),
    [
      ['raised', 60],
      ['cleared', 62],
    ],
  );
});

test('readings that wait are converted when they are evaluated', () => {
  const plain = ruleWith({ limit: 1000, clear_limit: 900, lateness_s: 10 });
  const inHpa = ruleWith({ unit: 'hPa', limit: 1000, clear_limit: 900, lateness_s: 10 });
  const found = run(plain, [
    { atS: 0, value: 80_000, unit: 'Pa' },
    { atS: 20, value: 80_000, unit: 'Pa', rule: inHpa },
    { atS: 40, value: 80_000, unit: 'Pa', rule: inHpa },
  ]);
  assert.deepEqual(found, []);
});

const HERE = {
  device: 'dev-1',
  site: null,
  owner: null,
  position: { lat: 0, lon: 0 },
  zones: [],
  status: 'Actual',
} as const;

function triggerFrom(members: Record<string, unknown>, steps: readonly Step[]): Trigger {
  const [raised] = run(ruleWith({ emits: 'trigger', ...members }), steps);
  assert.ok(raised !== undefined);
  const trigger = triggerFromTransition('1-0', 'rule', HERE, raised);
  const text = serialiseTriggerLogEntry({ news: { kind: 'raised', trigger }, receivedUs: 1 });
  assert.deepEqual(parseTriggerLogEntry('1-0', text)?.news.trigger, trigger);
  return trigger;
}

test('the peak of a trigger is in the unit of the metric, whatever its rule is meant in', () => {
  const steps = [{ atS: 1, value: 50, unit: 'Cel' }];
  for (const unit of [undefined, 'Cel', 'degF', 'K']) {
    const trigger = triggerFrom({ unit, limit: 0, clear_limit: 0 }, steps);
    assert.deepEqual([trigger.peak, trigger.unit], [50, 'Cel']);
  }
  const rising = [
    { atS: 0, value: 10, unit: 'Cel' },
    { atS: 10, value: 20, unit: 'Cel' },
  ];
  const trigger = triggerFrom({ kind: 'rate', unit: 'degF', limit: 1, clear_limit: 1, over_s: 10 }, rising);
  assert.deepEqual([trigger.peak, trigger.isChange], [1, true]);
});

test('the peaks of a quorum’s levels are in its unit', () => {
  const quorum = quorumRuleSchema.parse({
    kind: 'quorum',
    id: 'heat',
    version: 1,
    headline: 'Heat',
    triggers: ['rule'],
    severity: 'Severe',
    k: 2,
    within_m: 1000,
    window_s: 60,
    unit: 'degF',
    levels: [{ severity: 'Extreme', peak: 120 }],
  });
  const voter = triggerFrom({ unit: 'degF', limit: 0, clear_limit: 0 }, [{ atS: 1, value: 50, unit: 'Cel' }]);
  const voters = [voter, { ...voter, device: 'dev-2' }];
  assert.equal(severityOfPeaks(quorum, voters), 'Extreme');
  assert.equal(
    severityOfPeaks(
      quorum,
      voters.map((each) => ({ ...each, isChange: true })),
    ),
    'Severe',
  );
  const event = { subject: '1-0', members: voters, origin: undefined };
  const { evidence } = buildQuorumTransition(quorum, event, 'raised', 1);
  assert.deepEqual([evidence.unit, evidence.readings[0]?.value], ['degF', 122]);
});

test('a unit that nobody knows is refused with what was meant', () => {
  const members = { limit: 1, clear_limit: 1 };
  assert.throws(() => ruleWith({ ...members, unit: '°C' }), /write Cel/);
  assert.throws(() => ruleWith({ ...members, unit: 'furlong' }), /such as Cel, hPa, ppm/);
  assert.equal(Object.hasOwn(ruleWith(members), 'unit'), false);
});
