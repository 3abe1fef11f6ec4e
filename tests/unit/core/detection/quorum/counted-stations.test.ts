import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DetectedEarthquake } from '../../../../../core/detection/quorum/earthquake/detected-earthquake.ts';
import { isRedundant } from '../../../../../core/detection/quorum/thinning.ts';
import { advanceQuorum, associateTrigger } from '../../../../support/quorum-course.ts';
import { shakingOfMagnitude } from '../../../../../testbed/alerts/shaking.ts';
import {
  networkOf,
  quakeRule,
  raised,
  square,
  START_US,
  triggerOf,
  type TestDevice,
} from '../../../../support/wave-triggers.ts';

const CENTRE = { lat: 47.05, lon: 19.07 };

const eventOf = (devices: readonly TestDevice[]): DetectedEarthquake => ({
  subject: '1-0',
  locatedFrom: devices.length,
  raisedUs: START_US,
  shookUs: START_US,
  members: devices.map((device) => triggerOf(device, START_US)),
  origin: { position: CENTRE, timeUs: START_US, depthM: 10_000, errorM: 1000 },
  shaking: shakingOfMagnitude(CENTRE, 6),
  lastPublished: { severity: 'Moderate', voters: devices.length, position: CENTRE },
});

test('a station that slept through an earthquake counts as unresponsive until it reports motion', () => {
  const [dead = assert.fail(), ...others] = square(3, 5);
  const far = { ...dead, device: 'far', position: { lat: 48.5, lon: 19 } };
  const [rule, nowUs] = [quakeRule(), START_US + 600e6];
  const network = networkOf([dead, far, ...others], nowUs);
  const { state } = advanceQuorum(rule, { open: [], events: [eventOf(others)], falseTriggers: {} }, network, nowUs);
  assert.deepEqual(state.unresponsive, [dead.device]);
  assert.deepEqual(associateTrigger(rule, state, raised(dead, nowUs), network, nowUs).state.unresponsive, []);
});

test('from 100 stations on, an event follows two sites in each cell, and still takes on new cells', () => {
  const [newcomer = assert.fail(), ...devices] = square(11, 1).toReversed();
  const isIgnored = (members: number, device: TestDevice) =>
    isRedundant(eventOf(devices.slice(0, members)), triggerOf(device, START_US));
  const near = { ...newcomer, position: devices[50]?.position ?? assert.fail() };
  const far = { ...newcomer, position: { lat: 48, lon: 19 } };
  const member = devices[50] ?? assert.fail();
  assert.deepEqual(
    [isIgnored(99, near), isIgnored(100, near), isIgnored(100, far), isIgnored(100, member)],
    [false, true, false, false],
  );
});

test('neither exercise devices nor many devices at one site make a real station redundant', () => {
  const [newcomer = assert.fail(), ...devices] = square(11, 1);
  const event = eventOf(devices);
  const trigger = triggerOf({ ...newcomer, position: devices[50]?.position ?? assert.fail() }, START_US);
  const isIgnored = (change: object, from: number) =>
    isRedundant(
      { ...event, members: event.members.map((one, index) => (index < from ? one : { ...one, ...change })) },
      trigger,
    );
  assert.deepEqual(
    [isIgnored({}, 0), isIgnored({ status: 'Exercise' }, 1), isIgnored({ site: 'lab' }, 60)],
    [true, false, false],
  );
});
