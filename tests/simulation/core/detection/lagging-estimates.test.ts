import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRules } from '../../../../cli/rules-file.ts';
import { groundAccelerationAt } from '../../../../firmware-sim/ground-motion/shaking.ts';
import { recordStation } from '../../../../measure/bench/association/record-station.ts';
import { createSimulatedNetwork } from '../../../../measure/bench/association/simulated-network.ts';
import { offsetToPosition } from '../../../../measure/bench/false-alerts/networks.ts';
import { SIMULATION_START_US, WARM_UP_S } from '../../../../measure/bench/false-alerts/run-disturbed.ts';

const RULES = readRules('deploy/rules/earthquake.json');
const QUORUM = RULES.find((rule) => rule.kind === 'quorum') ?? assert.fail();
const DURATION_S = 12;
const ORIGIN_US = SIMULATION_START_US + WARM_UP_S * 1e6;
const QUAKE = { originMs: ORIGIN_US / 1000, ...offsetToPosition([0, 0]), depthKm: 10, magnitude: 6.5, seed: 1 };
const STATIONS = Array.from({ length: 10 }, (_, index) => {
  const radiusKm = 5 + 3 * index;
  const position = offsetToPosition([radiusKm * Math.cos(2.4 * index), radiusKm * Math.sin(2.4 * index)]);
  const motionAt = (timeUs: number) => groundAccelerationAt({ index, position }, QUAKE, timeUs);
  return { index, position, messages: recordStation(RULES, index, WARM_UP_S + DURATION_S, motionAt) };
});

function replay(isLagging: boolean) {
  const network = createSimulatedNetwork(RULES, STATIONS);
  network.engine.isLagging = isLagging;
  for (const station of STATIONS) network.schedule(station, station.messages, 0);
  const versions = [];
  const estimateTimes = new Set<unknown>();
  for (const { nowUs, run } of network.stepsUntil(ORIGIN_US + DURATION_S * 1e6)) {
    for (const { transition } of run()) versions.push({ nowUs, shaking: transition.evidence.shaking });
    for (const event of network.engine.eventsOf(QUORUM)) estimateTimes.add(Reflect.get(event, 'estimatedUs'));
  }
  return { first: versions[0], magnitude: versions.at(-1)?.shaking?.magnitude ?? NaN, estimates: estimateTimes.size };
}

test('a lagging worker gives the same first warning at the same time, and refines it less often', () => {
  const usual = replay(false);
  const lagging = replay(true);
  assert.notEqual(usual.first?.shaking?.magnitude, undefined);
  assert.deepEqual(lagging.first, usual.first);
  assert.ok(lagging.estimates <= usual.estimates / 2, `${lagging.estimates} against ${usual.estimates} estimates`);
  assert.ok(Math.abs(lagging.magnitude - usual.magnitude) <= 0.3, `M${lagging.magnitude} against M${usual.magnitude}`);
});
