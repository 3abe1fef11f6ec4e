import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serialiseSensorState, parseSensorStates } from '../../../../contracts/redis/sensor-health.ts';
import { explainSensorProblem } from '../../../../core/sensor-health/explain-problem.ts';
import { noiseFloorOf } from '../../../../core/sensor-health/accelerometer-health.ts';
import { SensorHealthMonitor } from '../../../../core/sensor-health/sensor-monitor.ts';
import { columnsOf } from '../../../support/reading-columns.ts';

const START_S = 1_790_000_000;
const VOTER = { isMobile: false, clockToleranceS: 0.3 };
type Signal = (timeS: number) => readonly number[];

/** Deterministic, uniform in ±0.5. */
const hash = (seed: number): number => ((Math.abs(Math.sin(seed * 12.9898)) * 43_758.5453) % 1) - 0.5;
const noisy = (timeS: number, rest: readonly number[], size = 0.01): number[] =>
  rest.map((value, axis) => value + size * hash(timeS * 7 + axis));
const healthy: Signal = (timeS) => noisy(timeS, [0, 0, 9.81]);
const quake: Signal = (timeS) => healthy(timeS).map((value, axis) => value + 6 * Math.sin(timeS * (9 + axis)));
const from =
  (atS: number, signal: Signal, before = healthy): Signal =>
  (timeS) =>
    timeS < atS ? before(timeS) : signal(timeS);

interface Sending {
  readonly rateHz?: number;
  readonly aheadS?: number;
  readonly delayS?: number;
  readonly isLost?: (second: number) => boolean;
  readonly isMobile?: boolean;
  /** The monitor is restored from its stored state at this second. */
  readonly restartAt?: number;
}

/** Sends one message a second. Returns the second at which each kind of problem first appeared. */
function send(signal: Signal, seconds: number, sending: Sending = {}) {
  const { rateHz = 50, aheadS = 0, delayS = 0.1, isLost, isMobile = false, restartAt } = sending;
  let monitor = new SensorHealthMonitor();
  const firstSeen: Record<string, number> = {};
  for (let second = 1; second <= seconds; second += 1) {
    if (second === restartAt) {
      monitor = new SensorHealthMonitor(parseSensorStates({ a: serialiseSensorState(monitor.state) }).get('a'));
    }
    if (isLost?.(second) === true) continue;
    const readings = Array.from({ length: rateHz }, (_, index) => second - 1 + (index + 1) / rateHz).flatMap((timeS) =>
      signal(timeS).map((value, axis) => ({
        metric: `acc_${'xyz'[axis]}`,
        timeUs: Math.round((START_S + timeS + aheadS) * 1e6),
        value,
      })),
    );
    const createdUs = Math.floor(START_S + second + aheadS) * 1e6;
    if (!monitor.observe({ createdUs, receivedUs: (START_S + second + delayS) * 1e6, readings: columnsOf(readings) }))
      continue;
    monitor.assess({ ...VOTER, isMobile });
    for (const { kind } of monitor.state.problems) firstSeen[kind] ??= second;
  }
  return { monitor, firstSeen };
}

const FAULTS: readonly (readonly [name: string, kind: string, faultAtS: number, Signal, Sending?])[] = [
  ['a sensor that freezes', 'stuck', 35, from(35, () => [0.01, 0.02, 9.8])],
  ['a sensor that falls to zeros', 'stuck', 35, from(35, () => [0, 0, 0])],
  ['a sensor that freezes before a worker restart', 'stuck', 35, from(35, () => [0, 0, 0]), { restartAt: 50 }],
  ['a sensor that never moved', 'stuck', 0, () => [0, 0, 9.81]],
  ['values in g', 'scale', 0, (timeS) => healthy(timeS).map((value) => value / 9.81)],
  ['values in gal', 'scale', 0, (timeS) => noisy(timeS, [0, 0, 981])],
  ['a sensor on a machine', 'noisy', 0, (timeS) => noisy(timeS, [0, 0, 9.81], 0.3)],
  ['a sensor that fell over', 'tilt', 35, from(35, (timeS) => noisy(timeS, [0, 9.81, 0]))],
  ['a range that is too small', 'clipping', 35, from(35, (timeS) => quake(timeS).map((value) => Math.max(value, -3)))],
  ['two samples a second', 'low_rate', 0, healthy, { rateHz: 2 }],
  ['every third message lost', 'gaps', 0, healthy, { isLost: (second) => second % 3 === 0 }],
  ['a clock 1.5 s ahead', 'clock', 0, healthy, { aheadS: 1.5 }],
  ['a clock 4 s behind', 'clock', 0, healthy, { aheadS: -4 }],
];

for (const [name, kind, faultAtS, signal, sending] of FAULTS) {
  test(`${name} is reported as ${kind} within a minute, and as nothing else`, () => {
    const { monitor, firstSeen } = send(signal, faultAtS + 60, sending);
    assert.deepEqual(Object.keys(firstSeen), [kind]);
    assert.ok((firstSeen[kind] ?? 0) > faultAtS);
    const [problem] = monitor.state.problems;
    assert.ok(problem);
    assert.doesNotMatch(explainSensorProblem(problem).cause, /NaN|undefined|Infinity/);
  });
}

const HEALTHY: readonly (readonly [name: string, Signal, Sending?])[] = [
  ['at rest', healthy],
  ['without gravity', (timeS) => noisy(timeS, [0, 0, 0])],
  ['mounted at an angle', (timeS) => noisy(timeS, [6.94, 0, 6.94])],
  ['in a minute of violent shaking', from(95, healthy, from(35, quake))],
  ['behind a slow link', healthy, { delayS: 1.5 }],
  ['after one dropout', healthy, { isLost: (second) => second > 40 && second < 70 }],
  ['in a phone that is turned', from(35, (timeS) => noisy(timeS, [0, 9.81, 0])), { isMobile: true }],
];

for (const [name, signal, sending] of HEALTHY) {
  test(`a sensor ${name} has no problem`, () => assert.deepEqual(send(signal, 130, sending).firstSeen, {}));
}

test('noise and sample rate are measured, and an earthquake does not change the noise level', () => {
  const { motion } = send(from(35, quake), 90).monitor.state;
  assert.ok(motion);
  assert.equal(motion.rateHz, 50);
  // Three axes, each uniform in ±0.005.
  assert.ok(Math.abs(noiseFloorOf(motion) - 0.005) < 0.0005);
});

test('a stuck sensor recovers with its first changed sample', () => {
  const frozen = from(35, () => [0, 0, 0]);
  assert.equal(send(frozen, 70).monitor.isStuck, true);
  const { monitor } = send(from(70.5, healthy, frozen), 71);
  assert.deepEqual([monitor.isStuck, monitor.state.problems], [false, []]);
});

test('absurd values leave a state that can be stored and read', () => {
  const { monitor } = send((timeS) => noisy(timeS, [0, 0, 0], 1e308), 40);
  assert.equal(parseSensorStates({ a: serialiseSensorState(monitor.state) }).size, 1);
});

/** The interval learned from messages with these gaps, in seconds. */
function learnedS(gapsS: readonly number[], hasSwitch = false): number {
  const monitor = new SensorHealthMonitor();
  let timeUs = START_S * 1e6;
  for (const gapS of [0, ...gapsS]) {
    timeUs += gapS * 1e6;
    monitor.observe({
      createdUs: timeUs,
      receivedUs: timeUs,
      switches: hasSwitch ? ['a'] : undefined,
      readings: columnsOf([{ metric: 'a', timeUs, value: 1 }]),
    });
  }
  return Math.round((monitor.intervalUs ?? NaN) / 1e6);
}

test('the reporting interval is learned from regular and irregular senders, and survives an outage', () => {
  assert.equal(learnedS([]), 1200);
  assert.equal(learnedS([60, 60, 60]), 60);
  assert.equal(learnedS([1, 1, 1, 86_400, 1]), 1);
  assert.equal(learnedS([5, 300, 20, 280, 7]), 280);
  assert.equal(learnedS([0.001, 0.001, 60, 0.001, 0.001, 60, 0.001, 0.001]), 60);
});

const repeated = (count: number, gapS: number): number[] => Array<number>(count).fill(gapS);

test('an interval is shortened only once a faster rhythm has outlasted it', () => {
  const irregular = [1200, 6900, 2500, 4000, 1700];
  const burst = repeated(12, 1);
  assert.equal(learnedS([...irregular, ...burst]), 4000);
  assert.equal(learnedS([...irregular, ...burst, 3900, ...burst, 1200, ...burst, 1300, ...burst]), 4000);
  assert.equal(learnedS([20, 90, 45, 70, ...burst]), 70);
  assert.equal(learnedS([...irregular, ...repeated(39, 100)]), 4000);
  assert.equal(learnedS([...irregular, ...repeated(40, 100)]), 100);
});

test('outages do not slow a steady sensor for longer than nine reports', () => {
  assert.equal(learnedS([86_400, ...repeated(9, 1)]), 1);
  assert.equal(learnedS([1, 1, 86_400, 1, 7200, ...repeated(9, 1)]), 1);
});

test('a device with an on/off metric is expected once a day unless it has a heartbeat', () => {
  assert.equal(learnedS([], true), 8 * 3600);
  assert.equal(learnedS([4, 30, 5, 12, 6, 90], true), 8 * 3600);
  assert.equal(learnedS([10, 10, 3, 7, 10, 10, 10], true), 8 * 3600);
  assert.equal(learnedS([...repeated(14, 10), 3, 7, 10, 10, 10], true), 10);
});

test('a state stored by release 0.7.0 has shown its interval, unless it holds only a short burst', () => {
  const hasShown = (gapsS: readonly number[]): boolean => {
    const cadence = { lastUs: 0, gapsUs: gapsS.map((gapS) => gapS * 1e6) };
    const stored = JSON.stringify({ atUs: 0, cadence, clockMs: [], skipped: [], problems: [] });
    return new SensorHealthMonitor(parseSensorStates({ a: stored }).get('a')).hasShownInterval;
  };
  assert.deepEqual([repeated(9, 2), repeated(4, 3600), repeated(5, 2)].map(hasShown), [true, true, false]);
});

/** A battery reading each minute, with a reading of the probe where there is a value. Returns the overdue problems at the end. */
function overdueAfter(values: readonly (number | string | undefined)[], isInterrupted = false): string[] {
  const monitor = new SensorHealthMonitor();
  for (const [minute, value] of values.entries()) {
    if (isInterrupted && minute === values.length - 2) monitor.interrupt();
    const timeUs = (START_S + 60 * minute + (isInterrupted && minute >= values.length - 2 ? 3600 : 0)) * 1e6;
    const readings = [
      { metric: 'battery', timeUs, value: 90 },
      ...(typeof value === 'number' ? [{ metric: 'probe', timeUs, value }] : []),
    ];
    if (
      monitor.observe(
        {
          createdUs: timeUs,
          receivedUs: timeUs,
          readings: columnsOf(readings),
          nonNumeric: typeof value === 'string' ? ['probe'] : [],
        },
        (metric) => metric === 'probe',
      )
    ) {
      monitor.assess({ isMobile: false, clockToleranceS: undefined });
    }
  }
  return monitor.state.problems.flatMap((each) =>
    each.kind === 'overdue' ? `${each.value} ${each.limit} ${each.periodic}` : [],
  );
}
const silence = (minutes: number): undefined[] => Array.from({ length: minutes }, () => undefined);

test('a metric is overdue after three of its intervals, until its next reading, and not for an outage', () => {
  const steady = [4, 4, 5, 4, 4, 4];
  assert.deepEqual(overdueAfter([...steady, ...silence(3)]), []);
  assert.deepEqual(overdueAfter([...steady, ...silence(4)]), ['240 60 true']);
  assert.deepEqual(overdueAfter([...steady, ...silence(4), 4]), []);
  assert.deepEqual(overdueAfter([...steady, ...silence(2)], true), []);
  assert.deepEqual(overdueAfter([4.1, 4.2, 4.1, 4.3, 4.2, 4.1, ...silence(4)]), ['240 60 false']);
});

test('a metric that sends texts instead of numbers has not stopped', () => {
  assert.deepEqual(overdueAfter([4, 4, 5, 4, 4, 4, ...silence(4), 'error', 'error', 'error']), []);
});

test('a sensor that sends only changes is not overdue', () => {
  assert.deepEqual(overdueAfter([0, 1, 0, 1, 0, 1, 0, 1, ...silence(600)]), []);
  assert.deepEqual(overdueAfter([4, ...silence(7), 5, ...silence(2), 6, ...silence(30), 5, ...silence(600)]), []);
  assert.deepEqual(overdueAfter([4, ...silence(59), 4, 5, 6, 7, 8, 9, 10, ...silence(100)]), []);
});

test('a new count of dropped readings is a problem for 24 hours, also after a restart of the worker', () => {
  let monitor = new SensorHealthMonitor();
  const problemsAt = (hour: number, metric: string, value: number) => {
    const timeUs = (START_S + hour * 3600) * 1e6;
    monitor = new SensorHealthMonitor(parseSensorStates({ a: serialiseSensorState(monitor.state) }).get('a'));
    const pack = { createdUs: timeUs, receivedUs: timeUs, readings: columnsOf([{ metric, timeUs, value }]) };
    if (monitor.observe(pack)) monitor.assess(VOTER);
    return monitor.state.problems;
  };
  assert.deepEqual(problemsAt(0, 'queue_dropped', 0), []);
  assert.deepEqual(problemsAt(1, 'queue_dropped', 121), [{ kind: 'dropped', value: 121 }]);
  assert.deepEqual(problemsAt(24, 'temperature', 4), [{ kind: 'dropped', value: 121 }]);
  assert.deepEqual(problemsAt(25, 'queue_dropped', 121), []);
  assert.deepEqual(problemsAt(26, 'queue_dropped', 5), [{ kind: 'dropped', value: 5 }]);
});

test('a clock problem says that triggers are being corrected', () => {
  const { monitor } = send(healthy, 60, { aheadS: -6 });
  const [problem] = parseSensorStates({ a: serialiseSensorState(monitor.state) }).get('a')?.problems ?? [];
  assert.ok(problem?.kind === 'clock');
  assert.equal(problem.corrected, true);
});
