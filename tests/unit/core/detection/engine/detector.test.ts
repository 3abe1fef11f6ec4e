import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Detector, triggerActivityOf, type IncomingPack } from '../../../../../core/detection/engine/detector.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
const TARGET = { device: 'dev-1', zones: ['hill'], tags: [] };

const high = (changes: Record<string, unknown> = {}) =>
  ruleSchema.parse({
    kind: 'threshold',
    id: 'high',
    version: 1,
    severity: 'Minor',
    headline: 'High',
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 10,
    clear_limit: 5,
    ...changes,
  });
const index = (...changes: readonly Record<string, unknown>[]) => new RuleIndex(changes.map(high));

type Sent = readonly [timeS: number, value: number, metric?: string];

function packAt(timeS: number, readings: readonly Sent[], changes: Partial<IncomingPack> = {}): IncomingPack {
  const times = { arrivedUs: us(timeS), receivedUs: us(timeS), createdUs: us(timeS) };
  return {
    ...times,
    readings: columnsOf(readings.map(([atS, value, metric = 'x']) => ({ metric, timeUs: us(atS), value }))),
    ...changes,
  };
}

const clock = (nonce: number, createdS: number) => ({ key: 'k', nonce, createdUs: us(createdS) });

test('what a reading has caused is told with its place in the pack', () => {
  const detector = new Detector(new DeviceRuleEngine());
  const { timed, caused } = detector.receive(
    TARGET,
    index({}),
    packAt(10, [
      [8, 1],
      [9, 11],
      [10, 1],
    ]),
  );
  assert.deepEqual(timed, []);
  assert.deepEqual(
    caused.map(({ index: at, transition: { kind } }) => [at, kind]),
    [
      [1, 'raised'],
      [2, 'cleared'],
    ],
  );
});

test('what is late changes nothing', () => {
  const detector = new Detector(new DeviceRuleEngine());
  assert.equal(detector.receive(TARGET, index({}), packAt(100, [[39.9, 11]])).caused.length, 0);
  assert.equal(detector.receive(TARGET, index({}), packAt(100, [[40, 11]])).caused.length, 1);
});

test('an alert about a device that the rule is not for any more is taken back with its next pack', () => {
  const detector = new Detector(new DeviceRuleEngine());
  const rules = index({ scope: { metrics: ['x'], zones: ['hill'] } });
  detector.receive(TARGET, rules, packAt(0, [[0, 11]]));
  const { timed, caused } = detector.receive({ ...TARGET, zones: [] }, rules, packAt(5, [[5, 11]]));
  assert.deepEqual([timed.map(({ transition: { kind, atUs } }) => [kind, atUs]), caused], [[['cancelled', us(5)]], []]);
});

test('the clocks of devices are kept as they change, and given away once', () => {
  const detector = new Detector(new DeviceRuleEngine(), [['dev-1', clock(5, 100)]]);
  const send = (nonce: number, createdS: number) =>
    detector.receive(TARGET, index({}), packAt(200, [], { clock: clock(nonce, createdS), createdUs: us(createdS) }));
  send(4, 99);
  assert.equal(detector.takeChangedClocks().size, 0, 'an envelope that was overtaken');
  send(6, 101);
  assert.deepEqual([...detector.takeChangedClocks()], [['dev-1', clock(6, 101)]]);
  assert.equal(detector.takeChangedClocks().size, 0);
});

test('when a clock was set back, readings that seem to be old are news', () => {
  const told = (createdS: number): readonly string[] => {
    const detector = new Detector(new DeviceRuleEngine());
    const rules = index({});
    detector.receive(TARGET, rules, packAt(100, [[100, 1]], { clock: clock(1, 100) }));
    const later = packAt(101, [[80, 11]], { clock: clock(2, createdS), createdUs: us(createdS) });
    return detector.receive(TARGET, rules, later).caused.map(({ transition }) => transition.kind);
  };
  assert.deepEqual([told(80), told(101)], [['raised'], []]);
});

test('a device is heard by the rules that emit triggers, until its newest reading that is live', () => {
  const rules = index(
    { emits: 'trigger' },
    { id: 'other', emits: 'trigger', scope: { metrics: ['y'] } },
    { id: 'alert' },
  );
  const pack = packAt(100, [
    [30, 1, 'y'],
    [99, 1],
    [98, 1],
    [97, 1, 'z'],
  ]);
  const heard = triggerActivityOf(TARGET, rules, pack);
  assert.deepEqual([heard?.rules.map(({ id }) => id), heard?.untilUs], [['high'], us(99)]);
  assert.equal(triggerActivityOf(TARGET, index({}), pack), undefined);
  assert.equal(triggerActivityOf(TARGET, rules, packAt(100, [[99, 1, 'z']])), undefined);
  assert.equal(triggerActivityOf(TARGET, rules, packAt(100, [[30, 1]])), undefined);
});

test('a pack from before the clock was set back hides no reading after that', () => {
  const [detector, rules] = [new Detector(new DeviceRuleEngine()), index({})];
  detector.receive(TARGET, rules, packAt(0, [[0, 1]], { clock: clock(2, 0) }));
  detector.receive(TARGET, rules, packAt(1, [[20, 1]], { clock: clock(1, 20), createdUs: us(20) }));
  assert.equal(detector.receive(TARGET, rules, packAt(5, [[5, 11]], { clock: clock(3, 5) })).caused.length, 1);
});

test('readings of a clock that is two minutes behind count', () => {
  const pack = packAt(120, [[-1, 11]], { createdUs: us(0) });
  assert.equal(new Detector(new DeviceRuleEngine()).receive(TARGET, index({}), pack).caused.length, 1);
});
