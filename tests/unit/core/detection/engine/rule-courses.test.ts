/** What people are told of one device over time, with readings, timers and changes of the rule together. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Detector } from '../../../../../core/detection/engine/detector.ts';
import {
  POSITION_METRIC,
  type NumericReading,
  type RuleTransition,
} from '../../../../../core/detection/state/reading-evaluation.ts';
import { RuleIndex, type RuleTargetDevice } from '../../../../../core/detection/engine/rule-index.ts';
import { DeviceRuleEngine } from '../../../../../core/detection/engine/device-rule-engine.ts';
import { ruleSchema } from '../../../../../core/detection/rules/rule.ts';
import { HARBOUR } from '../../../../support/harbour.ts';
import { columnsOf } from '../../../../support/reading-columns.ts';

type Members = Record<string, unknown>;

const us = (timeS: number): number => 1_700_000_000e6 + timeS * 1e6;
const HIGH = { kind: 'threshold', scope: { metrics: ['x', 'y'] }, when: 'above', limit: 10, clear_limit: 5 };
const UNUSUAL = { ...HIGH, kind: 'deviation', measure: 'z_score', long_s: 3, noise_floor: 1 };
const SILENT = { kind: 'absence', scope: { metrics: ['x'] }, absent_s: 60 };
const AWAY = { kind: 'geofence', zone: 'harbour', when: 'outside' };

const x = (timeS: number, value: number): NumericReading => ({
  device: 'dev-1',
  metric: 'x',
  timeUs: us(timeS),
  value,
});
const y = (timeS: number, value: number): NumericReading => ({ ...x(timeS, value), metric: 'y' });

function indexOf(rule: Members): RuleIndex {
  const parsed = ruleSchema.parse({ id: 'rule', version: 1, severity: 'Minor', headline: 'Rule', ...rule });
  return new RuleIndex([parsed], new Map([['harbour', HARBOUR]]));
}

class Course {
  readonly transitions: RuleTransition[] = [];
  target: RuleTargetDevice = { device: 'dev-1', zones: [], tags: [] };
  readonly #detector = new Detector(new DeviceRuleEngine());
  #rules: RuleIndex;

  constructor(rule: Members) {
    this.#rules = indexOf(rule);
  }

  /** As `kind@second`. */
  get told(): readonly string[] {
    return this.transitions.map(({ kind, atUs }) => `${kind}@${(atUs - us(0)) / 1e6}`);
  }

  change(rule: Members): this {
    this.#rules = indexOf(rule);
    return this;
  }

  /** One pack, which is signed and arrives at this second. */
  send(timeS: number, ...readings: readonly NumericReading[]): this {
    const times = { arrivedUs: us(timeS), receivedUs: us(timeS), createdUs: us(timeS) };
    const { timed, caused } = this.#detector.receive(this.target, this.#rules, {
      ...times,
      readings: columnsOf(readings),
    });
    this.transitions.push(...[...timed, ...caused].map(({ transition }) => transition));
    return this;
  }

  waitUntil(timeS: number): this {
    const passing = this.#detector.advanceTime(this.#rules, us(timeS));
    let step = passing.next();
    while (step.done !== true) step = passing.next(this.target);
    this.transitions.push(...step.value.map(({ transition }) => transition));
    return this;
  }
}

/** Both axes have been 0 until second 4. */
const settled = (rule: Members = UNUSUAL): Course =>
  new Course(rule).send(4, ...[0, 1, 2, 3, 4].flatMap((timeS) => [x(timeS, 0), y(timeS, 0)]));

test('a reading from the future hides no later one', () => {
  assert.deepEqual(new Course(HIGH).send(0, x(20, 1)).send(5, x(5, 11)).told, ['raised@5']);
});

test('one axis from the future hides no later sample', () => {
  for (const lateness of [0, 0.5]) {
    const course = settled({ ...UNUSUAL, lateness_s: lateness })
      .send(4, x(25, 0))
      .waitUntil(5);
    assert.deepEqual(course.send(6, x(6, 50), y(6, 50)).waitUntil(7).told, ['raised@6']);
  }
});

test('a reading from the future is no reference for a rate', () => {
  const course = new Course({ ...HIGH, kind: 'rate', over_s: 2 }).send(0, x(25, 0));
  assert.deepEqual(course.send(2, x(2, 0)).send(4, x(4, 50)).told, ['raised@4']);
});

test('axes make a sample only with those of the same time, in whichever pack they come', () => {
  assert.deepEqual(settled().send(5, x(5, 50)).send(5, y(5, 0)).told, ['raised@5']);
  assert.deepEqual(settled().send(5, x(5, 50)).send(6, y(6, 0)).told, []);
  assert.deepEqual(settled().send(6, x(6, 50)).send(6, y(5, 0)).told, []);
});

test('a deviation in another unit measures anew', () => {
  const course = settled().change({ ...UNUSUAL, unit: 'mm' });
  assert.deepEqual(course.send(5, x(5, 50), y(5, 50)).told, []);
});

test('a value in the former unit of a rule raises nothing as time passes', () => {
  const rule = { ...HIGH, duration_s: 10 };
  const changed = () => new Course(rule).send(0, { ...x(0, 11), unit: 'm' }).change({ ...rule, unit: 'km' });
  assert.deepEqual(changed().waitUntil(20).told, []);
  assert.deepEqual(changed().send(1, y(1, 0)).waitUntil(20).told, []);
});

test('an old reading raises no live alert beside a live one, and interrupts a duration when it is the newest', () => {
  assert.deepEqual(new Course(HIGH).send(100, x(0, 11), x(100, 1)).told, []);
  const course = new Course({ ...HIGH, duration_s: 100 }).send(0, x(0, 11));
  assert.deepEqual(course.send(90, x(1, 1)).waitUntil(200).told, []);
});

test('a second value of the same time does not interrupt a duration', () => {
  const course = new Course({ ...HIGH, duration_s: 10 }).send(0, x(0, 11), x(0, 1));
  assert.deepEqual(course.waitUntil(11).told, ['raised@10']);
});

test('a reading that comes again after its alert has cleared raises nothing', () => {
  assert.deepEqual(new Course(HIGH).send(1, x(0, 11), x(1, 1)).send(2, x(0, 11)).told, ['raised@0', 'cleared@1']);
});

test('quiet values between two alerts do not hide that it flaps', () => {
  const course = new Course({ ...HIGH, flapping: { raises: 2, within_s: 60 } });
  course.send(4, x(0, 11), x(1, 1), x(2, 1), x(3, 11), x(4, 1)).waitUntil(100);
  assert.deepEqual(course.told, ['raised@0', 'cleared@1', 'raised@3', 'cleared@64']);
});

test('readings that wait are evaluated when the rule waits no more', () => {
  const course = new Course({ ...HIGH, lateness_s: 10 }).send(0, x(0, 11)).change(HIGH);
  assert.deepEqual(course.send(1, x(1, 1)).told, ['raised@0', 'cleared@1']);
});

test('a logger may send one metric after the other, and its last minute in any order', () => {
  const logger = () => new Course({ ...HIGH, lateness_s: 3600 });
  assert.deepEqual(logger().send(600, x(0, 1), x(600, 1)).send(601, y(0, 11)).waitUntil(700).told, ['raised@0']);
  assert.deepEqual(logger().send(600, x(590, 1)).send(601, x(580, 11)).waitUntil(700).told, [
    'raised@580',
    'cleared@590',
  ]);
});

test('a duration ends as much later as readings may be late', () => {
  const course = new Course({ ...HIGH, lateness_s: 10, duration_s: 30 }).send(0, x(0, 11)).send(20, y(20, 1));
  assert.deepEqual(course.waitUntil(39).told, []);
  assert.deepEqual(course.waitUntil(41).told, ['raised@30']);
});

test('a reading that has waited interrupts a duration at its very end', () => {
  const rule = { ...HIGH, lateness_s: 10, duration_s: 30 };
  assert.deepEqual(new Course(rule).send(30, x(0, 11), x(29.5, 1)).waitUntil(100).told, []);
});

test('a rule applies as soon as a device has its tag, or sends its metric', () => {
  const course = new Course({ ...HIGH, scope: { metrics: ['x'], tags: ['roof'] } }).send(0, x(0, 11));
  course.target = { ...course.target, tags: ['roof'] };
  assert.deepEqual(course.send(1, x(1, 11)).told, ['raised@1']);
  const other = new Course({ ...HIGH, scope: { metrics: ['y'] } }).send(0, x(0, 1));
  assert.deepEqual(other.send(1, x(1, 1), y(1, 11)).told, ['raised@1']);
});

test('the timers of a rule end when it becomes one of another kind', () => {
  assert.deepEqual(new Course(SILENT).send(0, x(0, 11)).change(HIGH).waitUntil(100).told, []);
  const course = new Course({ ...HIGH, duration_s: 10 }).send(0, x(0, 11));
  assert.deepEqual(course.change(SILENT).waitUntil(100).told, []);
});

test('a geofence tells where the device was, at once, after a duration and after waiting', () => {
  const position = { lat: 46, lon: 19.5 };
  for (const changes of [{}, { duration_s: 10 }, { lateness_s: 10 }]) {
    const course = new Course({ ...AWAY, ...changes }).send(0, { ...x(0, 0), metric: POSITION_METRIC, position });
    assert.deepEqual(
      course.waitUntil(20).transitions.map((told) => told.position),
      [position],
    );
  }
});

test('a metric that never alarmed neither delays the end of an alert nor is its evidence', () => {
  const course = new Course({ ...HIGH, clear_after_s: 10 }).send(1, x(0, 1), y(0, 11), y(1, 1));
  assert.equal(course.waitUntil(20).transitions[1]?.evidence.readings[0]?.metric, 'y');
  const between = new Course({ ...HIGH, clear_after_s: 10 }).send(1, x(0, 7), y(0, 11), y(1, 1));
  assert.deepEqual(between.waitUntil(20).told, ['raised@0', 'cleared@11']);
});

test('a repeating alert is told when its mute ends, and not only with the next repeat', () => {
  const mutes = [{ until: new Date(us(10) / 1000).toISOString() }];
  const course = new Course({ ...HIGH, repeat_every_s: 60, mutes }).send(0, x(0, 11));
  assert.deepEqual(course.waitUntil(20).told, ['raised@10']);
});

test('a repeat is due by the reading that came last', () => {
  for (const [late, timely] of [
    [x, y],
    [y, x],
  ] as const) {
    const course = new Course({ ...HIGH, repeat_every_s: 60 }).send(20, late(0, 11)).send(30, timely(30, 11));
    assert.deepEqual(course.waitUntil(61).told, ['raised@0', 'updated@60']);
  }
});

test('axes from the future make a sample also when they come one after the other', () => {
  assert.deepEqual(settled().send(4, x(6, 50)).send(4, y(6, 0)).told, ['raised@6']);
});

test('a rule with several tags is for a device with one of them', () => {
  const course = new Course({ ...HIGH, scope: { metrics: ['x'], tags: ['roof', 'cellar'] } });
  course.target = { ...course.target, tags: ['roof'] };
  assert.deepEqual(course.send(0, x(0, 11)).told, ['raised@0']);
});

test('a reading from the future is a sign of life', () => {
  assert.deepEqual(new Course(SILENT).send(0, x(20, 1)).waitUntil(100).told, ['raised@60']);
});

const COUNTER = { ...HIGH, kind: 'rate', counter: true, over_s: 16 };

test('a counter keeps what it has counted up to the reading before its restart', () => {
  const course = new Course(COUNTER).send(16, x(0, 100), x(1, 120), x(2, 5), x(16, 285));
  assert.equal(course.transitions[0]?.evidence.measure, 20);
});

test('a counter that stands still has a rate of 0, and one whose restart took most of the time has none', () => {
  assert.deepEqual(new Course(COUNTER).send(32, x(0, 0), x(16, 320), x(32, 320)).told, ['raised@16', 'cleared@32']);
  assert.deepEqual(new Course(COUNTER).send(16, x(0, 100), x(15, 0), x(16, 50)).told, []);
});

test('a first reading just below a level does not have its severity', () => {
  const course = new Course({ ...HIGH, levels: [{ severity: 'Severe', limit: 20, clear_limit: 15 }] });
  assert.equal(course.send(0, x(0, 18)).transitions[0]?.severity, 'Minor');
});

test('a minor level is worse than an unknown severity', () => {
  const course = new Course({
    ...HIGH,
    severity: 'Unknown',
    levels: [{ severity: 'Minor', limit: 20, clear_limit: 15 }],
  });
  assert.equal(course.send(0, x(0, 21)).transitions[0]?.severity, 'Minor');
});
