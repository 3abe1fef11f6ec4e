import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as checkpoints from '../../contracts/redis/quorum-checkpoint.ts';
import type { DetectedEarthquake } from '../../core/detection/quorum/earthquake/detected-earthquake.ts';
import { EMPTY_QUORUM_STATE } from '../../core/detection/quorum/quorum-state.ts';
import { zeroPeakMotion } from '../../core/seismology/motion.ts';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE } from '../../testbed/releases/releases.ts';
import { loadReleasedWorker } from '../support/compat/released-worker.ts';
import { needs } from '../support/compat/upgrade-checks.ts';
import { assertOneRenewal, createWorker } from '../support/renewal-takeovers.ts';
import { TOWN } from '../support/renewed-shaking.ts';
import { atKm, START_US } from '../support/simulated-stations.ts';

const options = await needs(PREVIOUS_RELEASE);

test(`a ${PREVIOUS_RELEASE} worker that takes over a renewal neither ends nor doubles it`, options, async (t) => {
  await assertOneRenewal(t, { 40: await loadReleasedWorker(PREVIOUS_RELEASE) });
});

for (const release of ['0.5.0', '0.6.0', PREVIOUS_RELEASE] as const) {
  test(
    `a renewal in a checkpoint of ${release} has no magnitude and no second alert`,
    await needs(release),
    async (t) => {
      await assertOneRenewal(t, { 40: await loadReleasedWorker(release), 42: createWorker });
    },
  );
}

const VOTE = { id: '1-0', rule: 'shaking', metric: 'acc_x', onsetUs: START_US, peak: 0.5 };
const MOTION = {
  isFixed: true,
  untilUs: START_US + 5e6,
  peak: { acceleration: 0.5, velocity: 0.04, displacement: 0.004 },
  background: zeroPeakMotion(),
  intensity: 5,
  isStrong: true,
};
const RENEWAL: DetectedEarthquake = {
  isRenewal: true,
  subject: '1-0-m',
  members: TOWN.map((station) => ({ ...station, ...VOTE })),
  measurements: TOWN.map((station) => ({ ...station, ...MOTION })),
  strongMotionStatus: 'Actual',
  locatedFrom: 0,
  raisedUs: MOTION.untilUs,
  shookUs: MOTION.untilUs,
  lastPublished: { severity: 'Moderate', voters: 2, position: atKm(0, 0) },
};

test(`${PREVIOUS_RELEASE} reads a stored renewal with its true time`, options, async () => {
  const release = await buildRelease(PREVIOUS_RELEASE);
  const { parseQuorumCheckpoint } = (await import(
    `${release}/contracts/redis/quorum-checkpoint.js`
  )) as typeof checkpoints;
  const stored = checkpoints.serialiseQuorumStates(new Map([['quake', { ...EMPTY_QUORUM_STATE, events: [RENEWAL] }]]));
  const restored = parseQuorumCheckpoint(stored).states.get('quake')?.events[0];
  assert.deepEqual([restored?.isRenewal, restored?.raisedUs], [true, RENEWAL.raisedUs]);
});
