import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DetectionReplay } from '../../../../../core/detection/engine/detection-replay.ts';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { unregisteredDevice } from '../../../../../control/alerting/backtest/dry-run-rules.ts';

const START_US = 1_700_000_000e6;
const us = (timeS: number): number => START_US + timeS * 1e6;

type Sent = readonly [timeS: number, value: number, arrivedS?: number];

/** The transitions within 200 s, by default of a rise of more than 10 in 10 s. */
function replay(changes: object, sent: readonly Sent[]) {
  const rule = deviceRuleSchema.parse({
    kind: 'rate',
    id: 'rise',
    version: 1,
    severity: 'Minor',
    headline: 'Rise',
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 1,
    clear_limit: 0.5,
    over_s: 10,
    ...changes,
  });
  const run = new DetectionReplay([rule], [unregisteredDevice('a')]);
  const caused = sent.flatMap(([timeS, value, arrivedS = timeS]) =>
    run.receive({
      device: 'a',
      arrivedUs: us(arrivedS),
      readings: [{ device: 'a', metric: 'x', timeUs: us(timeS), value }],
    }),
  );
  return [...caused, ...run.advanceTo(us(200))].map(({ transition }) => transition);
}

/** Reads `second:value` or `second:value@arrival`. */
const parseSent = (text: string): Sent[] =>
  text.split(' ').map((each) => {
    const [timeS = 0, value = 0, arrivedS = timeS] = each.split(/[:@]/).map(Number);
    return [timeS, value, arrivedS];
  });

const FALL = { when: 'below', limit: -1, clear_limit: -0.5 };
const STALL = { when: 'below', limit: 1, clear_limit: 1.5 };
const STEPS = { sends_changes: true };
const LEVELS = { levels: [{ severity: 'Severe', limit: 3, clear_limit: 2 }] };

const CASES: readonly (readonly [name: string, rule: object, sent: string, expected: string])[] = [
  ['a rise inside the window raises after a quiet spell', {}, '0:0 100:4 102:10 104:16', 'raised@104'],
  ['so does one after a gap of little more than the window', {}, '0:0 12:0 16:12', 'raised@16'],
  ['so does a fall', FALL, '0:0 100:0 104:-12', 'raised@104'],
  ['so does either, against the slope across the gap', { when: 'beyond' }, '0:0 100:50 104:38', 'raised@104'],
  ['a rise inside the window reaches levels', LEVELS, '0:0 100:0 102:12 104:40', 'raised@102 updated@104'],
  ['what changed during an outage is spread over it', {}, '0:0 100:90', ''],
  ['a steep slope across a gap raises', {}, '0:0 100:101', 'raised@100'],
  ['the next reading clears, and silence does not', {}, '0:0 10:20 100:21 110:50', 'raised@10 cleared@100 raised@110'],
  [
    'a gap starts at the last reading, however close it was to the one before',
    {},
    '0:0 10:0 11:50 40:50',
    'raised@11 cleared@40',
  ],
  ['a window that has only begun is no sign of a stall', STALL, '0:0 100:200 101:202 103:206', ''],
  ['a stall shows across a gap', STALL, '0:0 100:5', 'raised@100'],
  ['a counter that was reset in a gap raises by its new count', { counter: true }, '0:900 100:0 104:12', 'raised@104'],
  ['such a counter does not clear by it', { counter: true }, '0:900 10:920 100:0 102:1', 'raised@10'],
  ['a step counts in full, and for one window', STEPS, '0:0 100:12', 'raised@100 cleared@110'],
  [
    'steps leave the window one by one',
    { ...STEPS, ...LEVELS },
    '0:0 50:25 54:35',
    'raised@50 updated@54 updated@60 cleared@64',
  ],
  ['steps raise before a first window is full', STEPS, '0:0 2:12', 'raised@2 cleared@12'],
  [
    'a step outlasts a duration without a reading',
    { ...STEPS, duration_s: 4, clear_after_s: 3 },
    '0:0 50:12',
    'raised@54 cleared@63',
  ],
  ['steps that arrive together do not join', { ...STEPS, duration_s: 15 }, '0:0 50:12@81 80:24@81', ''],
  [
    'a silent sensor of changes has stalled',
    { ...STEPS, ...STALL, repeat_every_s: 100 },
    '0:0',
    'raised@10 updated@110',
  ],
  [
    'steps wait for readings that may be late',
    { ...STEPS, lateness_s: 70 },
    '0:0 20:12 28:24@80',
    'raised@20 cleared@38',
  ],
];

for (const [name, rule, sent, expected] of CASES) {
  test(name, () => {
    const told = replay(rule, parseSent(sent)).map(({ kind, atUs }) => `${kind}@${(atUs - START_US) / 1e6}`);
    assert.equal(told.join(' '), expected);
  });
}

test('the evidence names the readings whose difference was measured', () => {
  const evidenceOf = (rule: object, sent: string) =>
    replay(rule, parseSent(sent)).map(({ evidence }) => [
      evidence.measure,
      ...evidence.readings.map(({ value }) => value),
    ]);
  assert.deepEqual(evidenceOf({}, '0:0 100:4 104:16'), [[1.2, 4, 16]]);
  assert.deepEqual(evidenceOf(STEPS, '0:3 100:15'), [
    [1.2, 3, 15],
    [0, 15, 15],
  ]);
});
