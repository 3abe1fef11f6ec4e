/** What the random histories of series-histories.test.ts leave out: levels, ranges, mutes, units, uploads and clocks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDetectionCheckpoint } from '../../../../../contracts/redis/detect-checkpoint.ts';
import { toApiFormula } from '../../../../../control/alerting/excursions/formula-excursion.ts';
import { DetectionReplay } from '../../../../../core/detection/engine/detection-replay.ts';
import { RuleIndex } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import { ReadingColumns } from '../../../../../core/detection/state/reading-columns.ts';
import { ruleSchema, type Rule } from '../../../../../core/detection/rules/rule.ts';
import { unregisteredDevice } from '../../../../../control/alerting/backtest/dry-run-rules.ts';
import { tellHistory, type HistoryStep } from '../../../../support/shard-history.ts';

const INPUTS = { s: { metric: 'supply' }, r: { metric: 'return' } };
const EXPIRING = { ...INPUTS, r: { metric: 'return', max_age_s: 30 } };
const COMMON = { kind: 'formula', id: 'rule', version: 1, severity: 'Minor', headline: 'Rule' };
const DIFFERENCE = { formula: 's - r', inputs: INPUTS, when: 'above', limit: 20, clear_limit: 18 };

const rule = (changes = {}) => ruleSchema.parse({ ...COMMON, ...DIFFERENCE, ...changes });
const edit = (at: number, changes = {}): HistoryStep => ({ at, rules: [rule({ version: Math.ceil(at), ...changes })] });

function send(at: number, values: Record<string, number>, timeS = at): HistoryStep {
  return { at, readings: Object.entries(values).map(([metric, value]) => [metric, timeS, value]) };
}

/** Also with a takeover after every step. */
async function assertAlerts(steps: readonly HistoryStep[], expected: readonly string[], endS = 1000) {
  const all = [...steps, { at: (steps.at(-1)?.at ?? 0) + endS }];
  assert.deepEqual(await tellHistory([], all), expected);
  assert.deepEqual(await tellHistory([], all, { keptBehind: 0 }), expected);
}

test('the result has hysteresis, levels and a range', async () => {
  const limits = {
    levels: [{ severity: 'Severe', limit: 30, clear_limit: 28 }],
    or_below: { limit: 2, clear_limit: 3 },
  };
  const steps = [21, 19, 31, 27, 18, 1, 3].map((difference, index) =>
    send(10 * (index + 1), { supply: 40 + difference, return: 40 }),
  );
  const expected = ['raised@10', 'updated@30 Severe', 'updated@40', 'cleared@50', 'raised@60', 'cleared@70'];
  await assertAlerts([edit(1, limits), ...steps], expected);
});

test('a test alert becomes a real one although its result is waiting for an input', async () => {
  const steps = [
    edit(1, { status: 'Test' }),
    send(2, { supply: 70, return: 40 }),
    send(10, { supply: 71 }),
    edit(10.5),
  ];
  await assertAlerts(steps, ['raised@2 Test', 'cancelled@10.5 Test', 'raised@10']);
});

test('an alert keeps its own time if it follows one that had waited for an input', async () => {
  const rows = [send(2, { supply: 70, return: 40 }), send(12, { supply: 50, return: 40 }), send(24, { supply: 70 })];
  const backlog = { at: 30, readings: rows.flatMap(({ readings = [] }) => readings) };
  await assertAlerts([edit(1, { duration_s: 4, clear_after_s: 10 }), backlog], ['raised@6', 'cleared@22', 'raised@28']);
});

test('inputs that are measured within a second count together, and later ones do not', async () => {
  const history = (gapS: number) => [
    edit(1),
    send(2, { supply: 50, return: 45 }),
    send(10, { supply: 80 }),
    send(10 + gapS, { return: 75 }),
  ];
  await assertAlerts(history(0.2), []);
  await assertAlerts(history(1.5), ['raised@10', 'cleared@11.5']);
});

test('a pulse of one input raises, however short it is', async () => {
  const steps = [send(2, { supply: 50, return: 45 }), send(4, { supply: 80 }), send(4.2, { supply: 50 })];
  await assertAlerts([edit(1), ...steps], ['raised@4', 'cleared@4.2']);
});

test('an input that arrives behind a newer one of another metric still counts', async () => {
  const steps = [send(2, { supply: 50, return: 45 }), send(20, { supply: 60 }), send(25, { return: 30 }, 10)];
  await assertAlerts([edit(1), ...steps], ['raised@20']);
});

test('an alert whose result is unknown goes on repeating, and is published when its mute ends', async () => {
  const start = send(2, { supply: 70, return: 40 });
  await assertAlerts(
    [edit(1, { inputs: EXPIRING, repeat_every_s: 100 }), start, { at: 110 }],
    ['raised@2', 'updated@102'],
    1,
  );
  const muted = { formula: 's / r', mutes: [{ until: '2023-11-14T22:14:20Z' }] };
  const dividedByZero = [send(2, { supply: 70, return: 1 }), send(10, { supply: 70, return: 0 })];
  await assertAlerts([edit(1, muted), ...dividedByZero], ['raised@60']);
});

test('a backlog that arrives metric by metric is judged only once it is complete', async () => {
  const backlog = (at: number, metric: string, value: number): HistoryStep => ({
    at,
    readings: [100, 200, 300].map((timeS) => [metric, timeS, value]),
  });
  const start = [edit(1), send(2, { supply: 50, return: 45 })];
  await assertAlerts([...start, backlog(600, 'supply', 80), backlog(605, 'return', 75)], []);
  await assertAlerts([...start, backlog(600, 'supply', 80), backlog(605, 'return', 55)], ['raised@100']);
});

const series = (metric: string, fromS: number, values: readonly number[]) =>
  values.map((value, index) => [metric, fromS + 10 * index, value] as const);

test('batches of two inputs that arrive in two requests are combined by their times', async () => {
  const start = [edit(1), send(2, { supply: 50, return: 49 })];
  const supply = { at: 100, readings: series('supply', 80, [80, 110, 140]) };
  await assertAlerts([...start, supply, { at: 100.3, readings: series('return', 80, [79, 109, 139]) }], []);
  const lower = { at: 100.3, readings: series('return', 80, [79, 80, 139]) };
  await assertAlerts([...start, supply, lower], ['raised@90', 'cleared@100']);
});

test('an excursion inside a backlog is a past alert, whether its inputs arrive together or apart', async () => {
  const supply = series('supply', 100, [40, 90, 90, 90, 90, 40, 40]);
  const returned = series('return', 100, Array<number>(7).fill(40));
  const start = [edit(1, { duration_s: 20 }), send(2, { supply: 40, return: 40 })];
  await assertAlerts([...start, { at: 400, readings: [...supply, ...returned] }], ['past@130-150']);
  await assertAlerts([...start, { at: 400, readings: supply }, { at: 403, readings: returned }], ['past@130-150']);
});

test('a backlog behind newer readings, or one too long to wait for its other input, counts as skipped', () => {
  const skippedOf = (...messages: readonly (readonly (readonly [string, number, number])[])[]) => {
    const replay = new DetectionReplay([rule()], [unregisteredDevice('dev-1')]);
    const skipped: string[] = [];
    const skips = { skip: (_rule: string, reason: string, metric: string) => skipped.push(`${reason} ${metric}`) };
    for (const message of messages) {
      const readings = message.map(([metric, timeS, value]) => ({
        device: 'dev-1',
        metric,
        timeUs: timeS * 1e6,
        value,
      }));
      replay.receive({ device: 'dev-1', arrivedUs: 20_000e6, readings, skips });
    }
    return skipped;
  };
  const current = [...series('supply', 20_000, [40]), ...series('return', 20_000, [40])];
  assert.deepEqual(skippedOf(current, series('supply', 100, [90, 90])), ['late supply', 'late supply']);
  assert.deepEqual(skippedOf(series('supply', 100, Array<number>(1001).fill(90))), ['late supply']);
});

test('the rows of a fast backlog do not mix, although they are less than a second apart', async () => {
  const rows = [100, 199.8, 199.9, 200].map((timeS, index) => send(timeS, { supply: 50 * index, return: 50 * index }));
  const backlog = { at: 259.85, readings: rows.flatMap(({ readings = [] }) => readings) };
  await assertAlerts([edit(1), backlog], []);
});

test('a device whose readings are always late does not postpone its alert', async () => {
  const steps = [0, 1, 2, 3, 4, 5].map((second) => send(100 + second, { supply: 70, return: 40 }, second));
  await assertAlerts([edit(1), ...steps], ['raised@0'], 0.1);
});

test('an edit that leaves none of the inputs cancels the alert, and one that adds a missing input keeps it', async () => {
  const start = [edit(1), send(2, { supply: 70, return: 40 })];
  const others = { s: { metric: 'inlet' }, r: { metric: 'outlet' } };
  await assertAlerts([...start, edit(10, { inputs: others })], ['raised@2', 'cancelled@10']);
  await assertAlerts([...start, edit(10, { inputs: { ...INPUTS, r: others.r } })], ['raised@2']);
});

test('axes of an accelerometer are held while a formula reads them, and no longer', async () => {
  const tilt = { inputs: { s: { metric: 'acc_x' }, r: { metric: 'acc_y' } } };
  const steps = [edit(1, tilt), send(2, { acc_y: 1 }), send(4, { acc_x: 30 }), { at: 6 }];
  await assertAlerts(steps, ['raised@4']);
  const limits = { scope: { metrics: ['acc_x'] }, when: 'above', limit: 20, clear_limit: 20 };
  const threshold = ruleSchema.parse({ ...COMMON, kind: 'threshold', id: 'other', ...limits });
  const later = [edit(10, { ...tilt, enabled: false }), send(12, { acc_x: 0 }), { at: 20, rules: [threshold] }];
  await assertAlerts([...steps, ...later], ['raised@4', 'cancelled@10']);
});

test('an input expires on time although the clock of its device is set back', async () => {
  const setBack: HistoryStep = { at: 510, created: 410, readings: [['other', 410, 0]] };
  const history = (durationS: number) => [
    edit(1, { inputs: EXPIRING, duration_s: durationS }),
    send(500, { supply: 70, return: 40 }),
    setBack,
  ];
  await assertAlerts(history(15), ['raised@425']);
  await assertAlerts(history(25), []);
});

test('a duration stops if the held values are lost, as after a worker of release 0.5.0', () => {
  const rules = new RuleIndex([rule({ duration_s: 60 })]);
  const device = unregisteredDevice('dev-1');
  const readings = new ReadingColumns().load([
    { device: 'dev-1', metric: 'supply', timeUs: 1e6, value: 70 },
    { device: 'dev-1', metric: 'return', timeUs: 1e6, value: 40 },
  ]);
  const raisesAfterTakeover = (keepsSeries: boolean): number => {
    const first = new Detector(new DeviceRuleEngine());
    first.receive(device, rules, { arrivedUs: 1e6, receivedUs: 1e6, createdUs: 1e6, readings });
    const saved = [...first.states.takeChanged()].map(
      ([key, state]) => [`state:${key}`, JSON.stringify(state)] as const,
    );
    const { states } = parseDetectionCheckpoint(Object.fromEntries(saved));
    const passing = new Detector(
      new DeviceRuleEngine(states, keepsSeries ? first.states.series : undefined),
    ).advanceTime(rules, 100e6);
    let step = passing.next();
    while (step.done !== true) step = passing.next(device);
    return step.value.length;
  };
  assert.deepEqual([raisesAfterTakeover(true), raisesAfterTakeover(false)], [1, 0]);
});

test('inputs are converted, the result is not, and the evidence has both forms of each input', () => {
  const inputs = { s: { metric: 'supply', unit: 'degF' }, r: { metric: 'return', unit: 'degF' } };
  const replay = new DetectionReplay([rule({ inputs, unit: 'degF', duration_s: 5 })], [unregisteredDevice('dev-1')]);
  const receive = (metric: string, timeUs: number, value: number) =>
    replay.receive({
      device: 'dev-1',
      arrivedUs: timeUs,
      readings: [{ device: 'dev-1', metric, timeUs, value, unit: 'Cel' }],
    });
  receive('return', 1e6, 45);
  receive('supply', 3e6, 60);
  assert.deepEqual(
    replay.advanceTo(10e6).map(({ transition }) => [transition.atUs, transition.evidence]),
    [
      [
        8e6,
        {
          rule_version: 1,
          limit: 20,
          measure: 27,
          since_us: 3e6,
          side: 'above',
          peak: { metric: 'supply', value: 27, time_us: 3e6 },
          formula: {
            text: 's - r',
            is_condition: false,
            unit: 'degF',
            since_us: 3e6,
            inputs: [
              { name: 's', metric: 'supply', value: 140, unit: 'degF' },
              { name: 'r', metric: 'return', value: 113, unit: 'degF' },
            ],
          },
          readings: [
            { device: 'dev-1', metric: 'supply', time_us: 3e6, value: 60 },
            { device: 'dev-1', metric: 'return', time_us: 1e6, value: 45 },
          ],
        },
      ],
    ],
  );
});

/** The result is 30 from 2 s on. */
function firstTransitionOf(muted: Rule, laterUs?: number) {
  const replay = new DetectionReplay([muted], [unregisteredDevice('dev-1')]);
  const readings = Object.entries({ supply: 70, return: 40 }).map(([metric, value]) => {
    return { device: 'dev-1', metric, timeUs: 2e6, value };
  });
  replay.receive({ device: 'dev-1', arrivedUs: 2e6, readings });
  if (laterUs !== undefined)
    replay.receive({ device: 'dev-1', arrivedUs: laterUs, readings: [{ ...readings[0]!, timeUs: laterUs }] });
  return replay.advanceTo(100e6)[0]!.transition;
}

test('an alert that a mute has delayed starts when its result crossed the limit', () => {
  const muted = rule({ duration_s: 5, mutes: [{ until: '1970-01-01T00:01:00Z' }] });
  const { atUs, evidence } = firstTransitionOf(muted);
  const alert = {
    rule_kind: 'formula',
    rule: muted,
    rule_id: 'rule',
    subject: 'dev-1',
    state: 'active',
    version: 1,
    began_ms: atUs / 1000,
    ended_ms: null,
  } as const;
  const { started_at: startedAt } = toApiFormula({ ...alert, evidence, raise_evidence: evidence }, [])!;
  assert.deepEqual([atUs, startedAt], [60e6, '1970-01-01T00:00:02.000Z']);
});

test('an alert that is published while its result is unknown says so, and keeps its start', () => {
  const muted = rule({ inputs: EXPIRING, mutes: [{ until: '1970-01-01T00:01:00Z' }] });
  for (const supplyUs of [undefined, 40e6]) {
    const { formula } = firstTransitionOf(muted, supplyUs).evidence;
    assert.deepEqual([formula?.is_outdated, formula?.since_us], [true, 2e6]);
  }
});

test('a result that recovered early in a backlog ends its excursion then, and not with the upload', () => {
  const replay = new DetectionReplay([rule()], [unregisteredDevice('dev-1')]);
  // The Python and Arduino clients date each reading by itself.
  const row = (timeUs: number, supply: number) => [
    { device: 'dev-1', metric: 'supply', timeUs: timeUs - 250, value: supply },
    { device: 'dev-1', metric: 'return', timeUs, value: 40 },
  ];
  const backlog = [20e6, 100e6, 200e6].flatMap((timeUs) => row(timeUs, 45));
  const [raised] = replay.receive({ device: 'dev-1', arrivedUs: 2e6, readings: row(2e6, 70) });
  const [cleared] = replay.receive({ device: 'dev-1', arrivedUs: 200e6, readings: backlog });
  assert.ok(raised && cleared, 'the alert must begin and end');
  const alert = {
    rule_kind: 'formula',
    rule: rule(),
    rule_id: 'rule',
    subject: 'dev-1',
    state: 'cleared',
    version: 2,
    began_ms: raised.transition.atUs / 1000,
    ended_ms: cleared.transition.atUs / 1000,
    evidence: cleared.transition.evidence,
    raise_evidence: raised.transition.evidence,
  } as const;
  assert.equal(toApiFormula(alert, [])?.duration_s, 18);
});
