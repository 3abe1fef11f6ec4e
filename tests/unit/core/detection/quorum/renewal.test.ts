import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DetectedEarthquake } from '../../../../../core/detection/quorum/earthquake/detected-earthquake.ts';
import { hasShakingReturned } from '../../../../../core/detection/quorum/earthquake/renewal.ts';
import { toMotionTriggerMessage } from '../../../../../core/detection/quorum/trigger-messages.ts';
import { zeroPeakMotion } from '../../../../../core/seismology/motion.ts';
import { shippedRules } from '../../../../support/shipped-rules.ts';
import { atKm, START_US, stationsAt } from '../../../../support/simulated-stations.ts';

const RULES = shippedRules();
const EARTHQUAKE: DetectedEarthquake = {
  subject: '1-0',
  members: [],
  origin: { position: atKm(0, 0), timeUs: START_US, depthM: 10_000, errorM: 2000 },
  locatedFrom: 3,
  raisedUs: START_US,
  shookUs: START_US,
  lastPublished: { severity: 'Severe', voters: 3, position: atKm(0, 0) },
};

/** At a station that the S wave reaches after about 18 s. */
function hasReturned(risesFromS: number, intensity: number): boolean {
  const [device = assert.fail()] = stationsAt([[67, 0]]);
  const renewedUs = START_US + risesFromS * 1e6;
  const whole = { onsetUs: START_US, isSharp: true, peak: zeroPeakMotion(), background: zeroPeakMotion() };
  const strong = { sinceUs: renewedUs, intensity, peakIntensity: intensity, hasGrown: true };
  const report = { ...whole, whole, untilUs: renewedUs + 4e6, isPick: false, recent: whole.peak, intensity, strong };
  const { trigger } = toMotionTriggerMessage('2-0', RULES.trigger, device, report);
  return hasShakingReturned(RULES.quorum, EARTHQUAKE, { ...report, renewedUs, trigger, isFixed: true }, START_US);
}

test('shaking that rises again well after the S wave has returned, from intensity IV', () => {
  assert.deepEqual([hasReturned(35, 4), hasReturned(35, 3.9)], [true, false]);
});

test("an S wave that rises late out of the P wave's coda is not shaking that returns", () => {
  assert.equal(hasReturned(21, 5), false);
});
