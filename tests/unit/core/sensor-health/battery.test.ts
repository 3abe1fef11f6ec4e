import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseSensorProblems,
  parseSensorStates,
  serialiseSensorProblems,
  serialiseSensorState,
} from '../../../../contracts/redis/sensor-health.ts';
import { toApiSensorProblems } from '../../../../control/fleet/devices/sensor-health.ts';
import { ReadingColumns } from '../../../../core/detection/state/reading-columns.ts';
import { explainSensorProblem } from '../../../../core/sensor-health/explain-problem.ts';
import { SensorHealthMonitor, type SensorHealthState } from '../../../../core/sensor-health/sensor-monitor.ts';

type Value = readonly [metric: string, value: number, unit?: string];

/** Sends each value in its own message, and restores the monitor from its stored state in between. */
function send(...values: readonly Value[]): SensorHealthState {
  let state: SensorHealthState | undefined;
  for (const [index, [metric, value, unit]] of values.entries()) {
    const monitor = new SensorHealthMonitor(state && parseSensorStates({ a: serialiseSensorState(state) }).get('a'));
    const timeUs = 1.79e15 + index * 1e6;
    const readings = new ReadingColumns().load([{ device: 'a', metric, timeUs, value, unit }]);
    if (monitor.observe({ createdUs: timeUs, receivedUs: timeUs, readings }))
      monitor.assess({ isMobile: false, clockToleranceS: undefined });
    state = monitor.state;
  }
  return state!;
}

const causesOf = (...values: readonly Value[]): string[] =>
  send(...values).problems.map((each) => explainSensorProblem(each).cause);

test('a low battery is a sensor problem until the device reports a better one', () => {
  assert.deepEqual(causesOf(['battery', 6, '%'], ['temperature', 4, 'Cel']), ['The battery is at 6 %, below 15 %.']);
  assert.deepEqual(causesOf(['battery', 0.04, '/']), ['The battery is at 4 %, below 15 %.']);
  assert.deepEqual(causesOf(['battery_low', 1], ['battery', 40, '%']), ['The device reports a low battery.']);
  assert.deepEqual(causesOf(['battery_ok', 0]), ['The device reports a low battery.']);
  assert.deepEqual(causesOf(['battery', 4, '%'], ['battery_low', 1], ['battery', 100, '%'], ['battery_low', 0]), []);
});

test('a battery voltage, or a number that may be one, is not taken for a percentage', () => {
  assert.deepEqual([causesOf(['battery', 3.1, 'V']), causesOf(['battery', 3.1])], [[], []]);
});

test('a low battery is read back, also as a field of another problem, where release 0.6.0 stores it', () => {
  const [alone, both] = [send(['battery', 6, '%']), send(['battery', 6, '%'], ['queue_dropped', 3])];
  for (const state of [alone, both]) {
    assert.deepEqual(parseSensorProblems({ a: serialiseSensorProblems(state) }).get('a'), state.problems);
    assert.doesNotMatch(serialiseSensorState(state), /"kind":"battery"/);
  }
  const released = JSON.stringify([{ ...both.problems[0], battery: both.battery }]);
  assert.deepEqual(parseSensorProblems({ a: released }).get('a'), both.problems);
});

test('the API lists a low battery apart from the problems, whose kinds clients of 0.3.0 parse strictly', () => {
  const { problems, low_battery: battery } = toApiSensorProblems(
    send(['battery', 6, '%'], ['queue_dropped', 3]).problems,
  );
  assert.deepEqual([problems.map(({ kind }) => kind), battery?.value], [['dropped'], 6]);
});
