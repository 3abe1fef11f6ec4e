import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as checkpoints from '../../contracts/redis/quorum-checkpoint.ts';
import type { DetectedEarthquake } from '../../core/detection/quorum/earthquake/detected-earthquake.ts';
import type * as estimator from '../../core/detection/quorum/earthquake/estimate-source.ts';
import { EMPTY_QUORUM_STATE } from '../../core/detection/quorum/quorum-state.ts';
import { zeroPeakMotion } from '../../core/seismology/motion.ts';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { loadReleasedWorker } from '../support/compat/released-worker.ts';
import { needs } from '../support/compat/upgrade-checks.ts';
import { assertOneRenewal, createWorker } from '../support/renewal-takeovers.ts';
import { TOWN } from '../support/renewed-shaking.ts';
import { shippedRules } from '../support/shipped-rules.ts';
import { atKm, START_US } from '../support/simulated-stations.ts';

const options = await needs('0.5.0');

test('a 0.5.0 worker that takes over a renewal neither ends nor doubles it', options, async (t) => {
  await assertOneRenewal(t, { 40: await loadReleasedWorker('0.5.0') });
});

test('a renewal that a 0.5.0 worker hands back has no magnitude and no second alert', options, async (t) => {
  await assertOneRenewal(t, { 40: await loadReleasedWorker('0.5.0'), 42: createWorker });
});

const VOTE = { id: '1-0', rule: 'shaking', metric: 'acc_x', onsetUs: START_US, peak: 0.5 };
const MOTION = {
  isFixed: true,
  untilUs: START_US + 5e6,
  peak: { acceleration: 0.5, velocity: 0.04, displacement: 0.004 },
  background: zeroPeakMotion(),
  intensity: 5,
  isStrong: true,
};
const WITH_SIX_ONSETS: DetectedEarthquake = {
  subject: '1-0-m',
  members: TOWN.map((station) => ({ ...station, ...VOTE })),
  measurements: TOWN.map((station) => ({ ...station, ...MOTION })),
  strongMotionStatus: 'Actual',
  locatedFrom: 0,
  raisedUs: MOTION.untilUs,
  shookUs: MOTION.untilUs,
  lastPublished: { severity: 'Moderate', voters: 2, position: atKm(0, 0) },
};

test('0.5.0 gives a stored renewal no magnitude, however many stations have onsets', options, async () => {
  const release = await buildRelease('0.5.0');
  const { parseQuorumCheckpoint } = (await import(
    `${release}/contracts/redis/quorum-checkpoint.js`
  )) as typeof checkpoints;
  const { estimateSource } = (await import(
    `${release}/core/detection/quorum/earthquake/estimate-source.js`
  )) as typeof estimator;
  const magnitudeOf = (event: DetectedEarthquake): number | undefined => {
    const stored = checkpoints.serialiseQuorumStates(new Map([['quake', { ...EMPTY_QUORUM_STATE, events: [event] }]]));
    const restored = parseQuorumCheckpoint(stored).states.get('quake')?.events[0] ?? assert.fail();
    return estimateSource(shippedRules().quorum, restored, { onlineStations: () => [] }, 1).shaking?.magnitude;
  };
  assert.notEqual(magnitudeOf(WITH_SIX_ONSETS), undefined);
  assert.equal(magnitudeOf({ ...WITH_SIX_ONSETS, isRenewal: true }), undefined);
});
