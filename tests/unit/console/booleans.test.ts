import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeBooleanState, formatBoolean } from '../../../console/format/booleans.ts';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';

const states = (metric: string, t = en): string =>
  [true, false].map((value) => formatBoolean(value, metric, t)).join('/');

test('a switched thing is on or off, but its fault is not', () => {
  for (const metric of ['pump', 'wort_pump', 'valve_12']) assert.equal(states(metric), 'on/off', metric);
  assert.equal(states('pump_error'), 'yes/no');
});

test('doors, leaks and smoke have their own words', () => {
  for (const metric of ['door', 'open', 'Front_Door', 'door_2', 'door_open', 'window'])
    assert.equal(states(metric), 'open/closed', metric);
  assert.equal(states('water_leak'), 'leak/no leak');
  assert.equal(states('smoke'), 'smoke/no smoke');
  assert.equal(states('door', es), 'abierta/cerrada');
});

test('a name that may mean something else reads yes or no', () => {
  for (const metric of ['door_closed', 'door_locked', 'indoor', 'contact', 'smoke_test', 'no_leak', ''])
    assert.equal(states(metric), 'yes/no', metric);
});

test('a state names its metric only if that says more', () => {
  assert.equal(describeBooleanState(true, 'leak', en), 'Leak detected');
  assert.equal(describeBooleanState(true, 'water_leak', en), 'Leak detected');
  assert.equal(describeBooleanState(false, 'back_door', en), 'Door closed (Back door)');
  assert.equal(describeBooleanState(false, 'running', en), 'Not running');
  assert.equal(describeBooleanState(false, 'is_running', es), 'Parado');
  assert.equal(describeBooleanState(true, 'ups_charging', en), 'UPS charging');
  assert.equal(describeBooleanState(false, 'pump_running', en), 'Pump not running');
  assert.equal(describeBooleanState(true, 'not_running', en), undefined);
  assert.equal(describeBooleanState(true, 'constructor', en), undefined);
});
