import assert from 'node:assert/strict';
import { test } from 'node:test';
import { advanceQuorum, associateTrigger } from '../../../../../core/detection/quorum/associate.ts';
import type { QuorumTransition } from '../../../../../core/detection/quorum/quorum-event.ts';
import { EMPTY_QUORUM_STATE } from '../../../../../core/detection/quorum/quorum-state.ts';
import { networkOf, quakeRule, raised, START_US, type TestDevice } from './wave-triggers.ts';

const gauge = (km: number): TestDevice => ({
  device: `at-${km}`,
  site: null,
  owner: null,
  position: { lat: 0, lon: 19 + km / 111.195 },
});
const SILENT = Array.from({ length: 12 }, (_, index) => gauge(-10 - index / 2));

/** What a quorum without a wave tells of gauges that trigger a second apart, as `kind first-voter`. */
function told(
  changes: Record<string, unknown>,
  gauges: readonly (TestDevice & { readonly lateS?: number })[],
): readonly string[] {
  const rule = quakeRule({ wave: undefined, k: 2, fraction: 0, within_m: 10_000, window_s: 60, ...changes });
  const network = networkOf(SILENT, START_US + 60e6);
  const transitions: QuorumTransition[] = [];
  let state = EMPTY_QUORUM_STATE;
  for (const [second, device] of gauges.entries()) {
    const nowUs = START_US + second * 1e6;
    const voted = associateTrigger(rule, state, raised(device, nowUs - (device.lateS ?? 0) * 1e6), network, nowUs);
    const passed = advanceQuorum(rule, voted.state, network, nowUs);
    transitions.push(...voted.transitions, ...passed.transitions);
    state = passed.state;
  }
  return transitions.map(({ kind, evidence }) => `${kind} ${evidence.readings[0]?.device ?? ''}`);
}

test('a trigger during a mute does not hide enough votes after it', () => {
  const mutes = [{ until: new Date(START_US / 1000 + 500).toISOString() }];
  assert.deepEqual(told({ mutes }, [0, 1, 2].map(gauge)), ['raised at-1']);
});

test('a trigger among silent devices that was passed over neither moves nor cancels the alert later', () => {
  assert.deepEqual(told({ fraction: 0.6 }, [-9, 0, 0.5, 0.7].map(gauge)), ['raised at-0']);
});

test('a trigger that was passed over keeps no alert elsewhere from being raised', () => {
  assert.deepEqual(told({ fraction: 0.6 }, [100, -9, 0, 0.5, 101].map(gauge)), ['raised at-0', 'raised at-100']);
});

test('a vote makes its quorum also when older triggers join an alert elsewhere in the same moment', () => {
  // More than an alert begins with.
  const school = Array.from({ length: 30 }, (_, index) => ({ ...gauge(index / 1000), site: 'school' }));
  assert.deepEqual(told({}, [gauge(100), ...school, gauge(-1), gauge(101)]), ['raised at-0', 'raised at-100']);
});

test('a trigger among silent devices that began earlier and comes late neither moves nor cancels the alert', () => {
  assert.deepEqual(told({ fraction: 0.6 }, [gauge(0), gauge(0.5), { ...gauge(-7.5), lateS: 5 }]), ['raised at-0']);
});
