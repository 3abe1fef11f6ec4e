/** What a known earthquake explains: where its waves are at a given time, and how strong they should be there. */
import { leastSeriousStatus, type CapStatus } from '../../../alerts/alert.ts';
import { distanceM, type Position } from '../../../geo/position.ts';
import { peakAccelerationMS2 } from '../../../seismology/attenuation.ts';
import { expectedIntensity, MIN_INTENSITY } from '../../../seismology/intensity.ts';
import { ruptureDurationS, shakingDurationS } from '../../../seismology/magnitude.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { centreOf, delaysS, statusOf, toleranceS, type QuorumEvent } from '../quorum-event.ts';
import type { Trigger } from '../trigger.ts';
import { CODA_TOLERANCE_S } from './onsets-in-coda.ts';

/** Assumed until one is estimated. */
const DEFAULT_MAGNITUDE = 5;
/** Without an origin, motion this near the first station belongs to the earthquake. */
const UNLOCATED_REACH_M = 400_000;
/** Without an origin, its waves are taken to pass for this long after the S wave: the duration of an M8. */
const UNLOCATED_DURATION_S = 70;
/** Without an origin, a station this far off that shakes more than any that raised the alert has another source. */
const UNLOCATED_NEAR_M = 200_000;
/** Below this expected intensity, an earthquake seldom triggers a station. */
const TRIGGERING_MMI = 2;
/** How much later than its wave an onset may be because the origin is uncertain. More would swallow the next earthquake. */
const MAX_LATE_S = 3;
/** Beyond this distance a wave through the mantle, at 8 km/s, overtakes the one through the crust. */
const CROSSOVER_M = 150_000;
const MANTLE_LEAD_S_PER_M = 1 / 6000 - 1 / 8000;
/** Sites amplify: motion up to this multiple of the expected acceleration needs no other explanation. */
const SITE_AMPLIFICATION = 3;
/** Over two and a half standard deviations of the model. */
const TOO_STRONG = 6;

export const magnitudeOf = ({ shaking }: QuorumEvent): number => shaking?.magnitude ?? DEFAULT_MAGNITUDE;

/** The events that may explain what a device of this status measures. An exercise never explains an Actual device. */
export function eventsExplaining(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  status: CapStatus,
): readonly QuorumEvent[] {
  const own = leastSeriousStatus(rule.status, status);
  return events.filter((event) => leastSeriousStatus(event.told.status ?? statusOf(rule, event), own) === own);
}

/** Whether the earthquake is, or may still become, large enough to trigger a station there. */
export function mayTriggerAt(
  rule: QuorumRule,
  event: QuorumEvent,
  { position, onsetUs }: Pick<Trigger, 'position' | 'onsetUs'>,
): boolean {
  if (event.measurements === undefined) return distanceM(centreOf(event), position) <= rule.within_m;
  return (
    event.shaking?.magnitude === undefined ||
    expectedAt(event, position) >= TRIGGERING_MMI ||
    mayStillGrow(rule, event, onsetUs)
  );
}

/** Intensity by the magnitude alone. */
export function expectedAt(event: QuorumEvent, position: Position): number {
  return expectedIntensity(magnitudeOf(event), distanceM(centreOf(event), position));
}

/** Whether the P wave can have reached the place by then. */
export function isSinceFirstWave(rule: QuorumRule, event: QuorumEvent, position: Position, timeUs: number): boolean {
  const { origin, members } = event;
  if (origin !== undefined) {
    const mantleLeadS = Math.max(0, distanceM(origin.position, position) - CROSSOVER_M) * MANTLE_LEAD_S_PER_M;
    return delaysS(rule, origin, { position, onsetUs: timeUs }).fastS >= -toleranceS(rule, origin) - mantleLeadS;
  }
  const [first] = members;
  if (first === undefined) return false;
  const apartM = distanceM(first.position, position);
  const aheadS = toleranceS(rule) + apartM / (rule.wave?.slow_m_s ?? Infinity);
  return apartM <= UNLOCATED_REACH_M && timeUs >= first.onsetUs - aheadS * 1e6;
}

/** Whether the time lies between the P wave and the end of the strongest shaking. */
export function isPassing(rule: QuorumRule, event: QuorumEvent, position: Position, timeUs: number): boolean {
  if (!isSinceFirstWave(rule, event, position, timeUs)) return false;
  const {
    origin,
    members: [first],
  } = event;
  if (origin === undefined) {
    const travelS = distanceM(centreOf(event), position) / (rule.wave?.slow_m_s ?? Infinity);
    return timeUs <= (first?.onsetUs ?? 0) + (travelS + UNLOCATED_DURATION_S) * 1e6;
  }
  const durationS = shakingDurationS(magnitudeOf(event), distanceM(origin.position, position));
  return delaysS(rule, origin, { position, onsetUs: timeUs }).slowS <= durationS + lateToleranceS(rule, event);
}

/** Whether the onset is the earthquake's P or S wave, and so no evidence of another earthquake. */
export function isPhaseOf(rule: QuorumRule, event: QuorumEvent, trigger: Trigger): boolean {
  if (event.origin === undefined) return true;
  const { fastS, slowS } = delaysS(rule, event.origin, trigger);
  const lateS = trigger.isInCoda ? 2 * CODA_TOLERANCE_S : lateToleranceS(rule, event);
  return (
    (fastS <= lateS && (fastS >= -lateS || !trigger.isInCoda)) ||
    (slowS >= -lateS && slowS <= lateS + Math.min(lateS, ruptureDurationS(magnitudeOf(event))))
  );
}

/** Whether its first station may still be seeing the rupture grow: a large earthquake begins like a small one. */
export function mayStillGrow(rule: QuorumRule, event: QuorumEvent, timeUs: number): boolean {
  const [first] = event.members;
  return first === undefined || timeUs < first.onsetUs || isPassing(rule, event, first.position, timeUs);
}

/** Whether motion is far stronger than the earthquake can be there. */
export function isTooStrongFor(
  rule: QuorumRule,
  event: QuorumEvent,
  { position, onsetUs, peak }: Pick<Trigger, 'position' | 'onsetUs' | 'peak'>,
): boolean {
  if (event.origin === undefined) {
    const isNear = ({ position: other }: { readonly position: Position }): boolean =>
      distanceM(other, position) <= UNLOCATED_NEAR_M;
    const raisers = event.measurements?.filter(({ isStrong }) => isStrong) ?? [];
    return !event.members.slice(0, 2).some(isNear) && raisers.every((raiser) => peak > raiser.peak.acceleration);
  }
  const magnitude = event.shaking?.magnitude;
  if (magnitude === undefined || mayStillGrow(rule, event, onsetUs)) return false;
  return peak > TOO_STRONG * peakAccelerationMS2(magnitude, distanceM(centreOf(event), position));
}

/** Whether the earthquake's waves were passing at that time, strongly enough to be seen. */
export function couldCauseOnset(rule: QuorumRule, event: QuorumEvent, position: Position, timeUs: number): boolean {
  return isPassing(rule, event, position, timeUs) && expectedAt(event, position) > MIN_INTENSITY;
}

/** Whether the trigger came while the earthquake's waves were passing, and is no stronger than they may be. */
export function isMaskedBy(rule: QuorumRule, event: QuorumEvent, trigger: Trigger): boolean {
  if (!isPassing(rule, event, trigger.position, trigger.onsetUs)) return false;
  if (event.shaking?.magnitude === undefined || event.origin === undefined) {
    return mayTriggerAt(rule, event, trigger) && !isTooStrongFor(rule, event, trigger);
  }
  // Once the S wave of the whole rupture has passed, a moving station only calms down.
  const afterS = delaysS(rule, event.origin, trigger).slowS - ruptureDurationS(event.shaking.magnitude);
  if (trigger.isInCoda === true && afterS > 0) return false;
  const expected = peakAccelerationMS2(event.shaking.magnitude, distanceM(centreOf(event), trigger.position));
  return trigger.peak <= SITE_AMPLIFICATION * expected;
}

function lateToleranceS(rule: QuorumRule, { origin }: QuorumEvent): number {
  return Math.min(toleranceS(rule, origin), toleranceS(rule) + MAX_LATE_S);
}
