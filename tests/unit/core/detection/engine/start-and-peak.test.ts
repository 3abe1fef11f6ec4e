/** What the random histories of series-histories.test.ts leave out: units, both sides at once, and states of release 0.6.0. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unregisteredDevice } from '../../../../../control/alerting/backtest/dry-run-rules.ts';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

const DEVICE = unregisteredDevice('dev-1');
const WARM = { kind: 'threshold', id: 'warm', version: 1, severity: 'Minor', headline: 'Warm' };
const LIMITS = { scope: { metrics: ['t'] }, when: 'above', limit: 8, clear_limit: 6 };
const IN_FAHRENHEIT = { unit: 'degF', limit: 45, clear_limit: 43 };

const rulesOf = (...changes: object[]) =>
  new RuleIndex(changes.map((each) => deviceRuleSchema.parse({ ...WARM, ...LIMITS, ...each })));

/** Sends one reading in °C a second, and returns the transitions. */
function send(detector: Detector, rules: RuleIndex, fromS: number, values: readonly number[]) {
  return values.flatMap((value, index) => {
    const timeUs = (fromS + index) * 1e6;
    const readings = columnsOf([{ metric: 't', timeUs, value, unit: 'Cel' }]);
    const pack = { arrivedUs: timeUs, receivedUs: timeUs, createdUs: timeUs, readings };
    const { timed, caused } = detector.receive(DEVICE, rules, pack);
    return [...timed, ...caused].map(({ transition }) => transition);
  });
}

test('a peak follows its alert into another unit, by an edit or by a handover', () => {
  for (const changed of [
    rulesOf({ version: 2, ...IN_FAHRENHEIT }),
    rulesOf({ version: 2, enabled: false }, { id: 'other', ...IN_FAHRENHEIT }),
  ]) {
    const detector = new Detector(new DeviceRuleEngine());
    send(detector, rulesOf({}), 1, [9, 20, 7, 10]);
    const { kind, evidence } = send(detector, changed, 5, [0]).at(-1)!;
    assert.deepEqual(
      [kind, evidence.unit, evidence.peak],
      ['cleared', 'degF', { metric: 't', value: 68, time_us: 2e6 }],
    );
  }
});

test('each side of a range has its own start and peak, also when the value jumps across it', () => {
  const rules = rulesOf({ or_below: { limit: 2, clear_limit: 3 }, clear_after_s: 2 });
  const told = send(new Detector(new DeviceRuleEngine()), rules, 1, [9, 12, -5, -30, -1, -1]);
  assert.deepEqual(
    told.map(({ kind, evidence }) => [kind, evidence.since_us, evidence.side, evidence.peak?.value]),
    [
      ['raised', 1e6, 'above', 9],
      ['cleared', undefined, undefined, 12],
      ['raised', 3e6, 'below', -30],
    ],
  );
});

test('a muted alert of release 0.6.0 starts with its run, and has the peak since the upgrade', () => {
  const metrics = { t: { newestUs: 5e6, beyondSinceUs: 2e6 } };
  const saved = { kind: 'threshold', raised: true, held: true, untoldUs: 5e6, metrics } as const;
  const detector = new Detector(new DeviceRuleEngine([['warm|dev-1', saved]]));
  const [raised] = send(detector, rulesOf({}), 10, [11]);
  assert.deepEqual([raised?.evidence.since_us, raised?.evidence.peak?.value], [2e6, 11]);
});
