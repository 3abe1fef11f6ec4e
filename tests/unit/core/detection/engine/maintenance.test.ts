import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../../../core/detection/engine/rule-index.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

const START_US = 1_700_000_000e6;
const us = (timeS: number): number => START_US + timeS * 1e6;
const COMMON = { id: 'rule', version: 1, severity: 'Minor', headline: 'Rule', scope: { metrics: ['x'] } };
const WARM = { kind: 'threshold', when: 'above', limit: 10, clear_limit: 5, duration_s: 60 };
const SILENT = { kind: 'absence', absent_s: 100 };

/** One device under one rule. `log` has each transition as `<kind> <seconds>`. */
class Run {
  readonly log: string[] = [];
  readonly detector = new Detector(new DeviceRuleEngine());
  target: RuleTargetDevice = { device: 'dev-1', zones: [], tags: [] };
  readonly #rule;
  #rules: RuleIndex;

  constructor(rule: object) {
    this.#rule = ruleSchema.parse({ ...COMMON, ...rule });
    this.#rules = new RuleIndex([this.#rule]);
  }

  /** Projects a period at `nowS`, as the worker does after a registry change. */
  maintain(fromS: number, untilS: number, nowS = fromS): this {
    this.pass(nowS);
    this.#rules = new RuleIndex(
      [this.#rule],
      undefined,
      new Map([['dev-1', { fromUs: us(fromS), untilUs: us(untilS) }]]),
    );
    this.pass(nowS);
    return this.#record(this.detector.reconcile('dev-1', this.target, this.#rules, us(nowS)));
  }

  send(timeS: number, value: number, behindS = 0, ageS = 0): this {
    this.pass(timeS);
    const [atUs, createdUs] = [us(timeS), us(timeS - behindS)];
    const readings = columnsOf([{ device: 'dev-1', metric: 'x', timeUs: createdUs - ageS * 1e6, value }]);
    const pack = { arrivedUs: atUs, receivedUs: atUs, createdUs, readings };
    const { timed, caused } = this.detector.receive(this.target, this.#rules, pack);
    return this.#record([...timed, ...caused]);
  }

  pass(timeS: number): this {
    const passing = this.detector.advanceTime(this.#rules, us(timeS));
    let step = passing.next();
    while (step.done !== true) step = passing.next(this.target);
    return this.#record(step.value);
  }

  #record(caused: readonly { readonly transition: { readonly kind: string; readonly atUs: number } }[]): this {
    this.log.push(...caused.map(({ transition: { kind, atUs } }) => `${kind} ${(atUs - START_US) / 1e6}`));
    return this;
  }
}

test('an excursion within maintenance raises nothing', () => {
  assert.deepEqual(new Run(WARM).maintain(0, 1000).send(10, 20).send(500, 20).send(600, 1).pass(2000).log, []);
});

test('a condition that holds at the end is raised then, without a further reading', () => {
  const run = new Run(WARM).maintain(0, 1000).send(10, 20).pass(999);
  assert.deepEqual(run.log, []);
  assert.deepEqual(run.pass(1001).log, ['raised 1000']);
});

test('an active alert ends when maintenance starts, and is raised again at its end only if it still holds', () => {
  const start = () => new Run(WARM).send(0, 20).maintain(100, 1000);
  assert.deepEqual(start().pass(1001).log, ['raised 60', 'cancelled 100', 'raised 1000']);
  assert.deepEqual(start().send(200, 1).pass(1001).log, ['raised 60', 'cancelled 100']);
});

test('only an alert that maintenance cancelled has a recovery, after its delay or at the return of a silent device', () => {
  const recoveries = ({ detector }: Run) =>
    detector.states
      .takePastAlerts()
      .map(({ raised, cleared }) => [raised, cleared].map(({ atUs }) => (atUs - START_US) / 1e6));
  const slow = new Run({ ...WARM, clear_after_s: 30 }).send(0, 20).maintain(100, 1000).send(150, 21).send(200, 1);
  assert.deepEqual(recoveries(slow.send(300, 20).send(400, 1).pass(999)), [[100, 230]]);
  assert.deepEqual(recoveries(new Run(SILENT).send(0, 1).maintain(200, 1000).send(300, 1).send(500, 1)), [[200, 300]]);
  assert.deepEqual(recoveries(new Run(WARM).maintain(0, 1000).send(10, 20).send(500, 1)), []);
});

test('ending early and extending move the alert', () => {
  const start = () => new Run(WARM).maintain(0, 1000).send(10, 20);
  assert.deepEqual(start().maintain(0, 300, 300).pass(301).log, ['raised 300']);
  assert.deepEqual(start().maintain(0, 5000, 300).pass(5001).log, ['raised 5000']);
});

test('a device that is offline in maintenance is reported only if it still is at the end', () => {
  assert.deepEqual(new Run(SILENT).send(0, 1).maintain(10, 1000).pass(1001).log, ['raised 1000']);
  assert.deepEqual(new Run(SILENT).send(0, 1).maintain(10, 1000).send(950, 1).pass(1001).log, []);
  assert.deepEqual(new Run(SILENT).send(0, 1).maintain(200, 1000).pass(1001).log, [
    'raised 100',
    'cancelled 200',
    'raised 1000',
  ]);
});

test('a slow clock raises nothing with readings that are dated before the start', () => {
  const run = new Run({ ...WARM, duration_s: 0 }).maintain(100, 1000).send(110, 20, 40).send(120, 20, 40).pass(999);
  assert.deepEqual(run.log, []);
  assert.deepEqual(run.pass(1041).log, ['raised 1000']);
});

test('a trigger rule emits no trigger in maintenance', () => {
  const trigger = { ...WARM, duration_s: 0, emits: 'trigger' };
  assert.deepEqual(new Run(trigger).maintain(0, 100).send(10, 20).send(20, 1).send(110, 20).log, ['raised 110']);
});

test('new hardware with another offset does not deviate from the baseline of the old', () => {
  const rule = {
    kind: 'deviation',
    measure: 'sta_lta',
    short_s: 1,
    long_s: 20,
    limit: 4,
    clear_limit: 2,
    noise_floor: 0.01,
  };
  const raisesOf = (hardwareSinceUs: number | undefined): number => {
    const run = new Run(rule);
    const send = (from: number, offset: number): void => {
      for (let step = 0; step < 600; step += 1) run.send(from + step / 10, offset + (step % 2) / 100);
    };
    send(0, 0);
    run.target = { ...run.target, hardwareSinceUs };
    send(60, 5);
    return run.log.filter((entry) => entry.startsWith('raised')).length;
  };
  assert.deepEqual([raisesOf(undefined), raisesOf(us(60))], [1, 0]);
});

test('new hardware is evaluated at once although the clock of the old one was ahead', () => {
  const run = new Run({ ...WARM, duration_s: 0 }).send(0, 1, -25);
  run.target = { ...run.target, hardwareSinceUs: us(1) };
  assert.deepEqual(run.send(2, 20).log, ['raised 2']);
});

test("rules skip a replaced sensor's readings that its gateway sends with the new key, whatever the gateway's clock", () => {
  for (const behindS of [-25, 0, 25]) {
    const run = new Run({ ...WARM, duration_s: 0 }).send(0, 1, behindS);
    // The gateway was offline, and went on queuing the old sensor's readings.
    run.target = { ...run.target, zones: [], isRelayed: true, replacedUs: us(100), hardwareSinceUs: us(200) };
    assert.deepEqual(run.send(201, 20, behindS, 110).send(202, 20, behindS, 30).log, []);
    assert.deepEqual(run.detector.states.series.valuesOf('dev-1'), []);
    assert.deepEqual(run.send(203, 20, behindS, 4).log, [`raised ${199 - behindS}`]);
  }
});
