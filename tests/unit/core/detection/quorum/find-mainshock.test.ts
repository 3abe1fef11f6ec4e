import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMainshock } from '../../../../../core/detection/quorum/earthquake/find-mainshock.ts';
import { EMPTY_QUORUM_STATE } from '../../../../../core/detection/quorum/quorum-state.ts';
import { toMotionTriggerMessage } from '../../../../../core/detection/quorum/trigger-messages.ts';
import { zeroPeakMotion } from '../../../../../core/seismology/motion.ts';
import { shippedRules } from '../../../../support/shipped-rules.ts';
import { atKm, START_US, stationsAt } from '../../../../support/simulated-stations.ts';

const RULES = shippedRules();

/** The main shock of a pick, after the alert of an earthquake has ended. */
function mainshockOf({ movingS, awayKm }: { readonly movingS: number; readonly awayKm: number }) {
  const [device = assert.fail()] = stationsAt([[0, 0]]);
  const arrival = { onsetUs: START_US, isSharp: true, peak: zeroPeakMotion(), background: zeroPeakMotion() };
  const whole = { ...arrival, onsetUs: START_US - movingS * 1e6 };
  const report = { ...arrival, whole, untilUs: START_US, isPick: true, recent: arrival.peak, intensity: 0 };
  const { trigger } = toMotionTriggerMessage('1-0', RULES.trigger, device, report);
  const moving = new Map([[trigger.device, { ...report, trigger, isFixed: true }]]);
  const state = { ...EMPTY_QUORUM_STATE, aftershockAreas: [{ position: atKm(awayKm, 0), untilUs: Infinity }] };
  return findMainshock(RULES.quorum, state, trigger, { moving, onlineStations: () => [] });
}

test('an earthquake whose alert has ended is the main shock of a pick at a nearby station that is still moving', () => {
  assert.deepEqual(mainshockOf({ movingS: 100, awayKm: 20 })?.position, atKm(20, 0));
  assert.equal(mainshockOf({ movingS: 5, awayKm: 20 }), undefined);
  assert.equal(mainshockOf({ movingS: 100, awayKm: 400 }), undefined);
});
