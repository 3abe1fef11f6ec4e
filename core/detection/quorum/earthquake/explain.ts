/** How well a known earthquake, over all the sources of its posterior, explains what a station reports. */
import { leastSeriousStatus, type CapStatus } from '../../../alerts/alert.ts';
import { LocalPlaneProjection } from '../../../geo/local-plane.ts';
import type { Position } from '../../../geo/position.ts';
import { exceedance, onsetDensity } from '../../../seismology/likelihood.ts';
import { faultDistanceM, RUPTURE_SPEED_M_S, ruptureDurationS } from '../../../seismology/source.ts';
import type { Wavefield } from '../../../seismology/wavefield.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { onsetOf, sourceModelOf } from '../locate.ts';
import { arrivalToleranceS, type EventOrigin } from '../quorum-event.ts';
import type { StationNetwork, Trigger } from '../trigger.ts';
import { statusOfEarthquake, type DetectedEarthquake } from './detected-earthquake.ts';
import { magnitudeOf, posteriorMean, posteriorOf } from './posterior-mean.ts';

/** Soft ground amplifies motion by up to about this factor. */
const SITE_GAIN = 3;
/** A rupture that is still running grows by about this factor before the next estimate shows it. */
export const GROWTH_GAIN = 3;
/** From this magnitude, a rupture may run on towards a station, so that no shaking with its S wave is too strong. */
const LONG_RUPTURE_MAGNITUDE = 6;
/** Onsets per second while the waves of an earthquake pass, apart from those of the P and the S wave. */
export const SCATTERED_RATE = 0.05;
/** Such onsets end this long after the S wave. The shaking may go on, but no longer rises abruptly. */
const SCATTERED_AFTER_S_WAVE_S = 10;
/** Below this probability, motion is taken to have another cause. */
const IMPLAUSIBLE = 0.05;
/** An earthquake explains a trigger if it causes such triggers at least this often, per second. */
export const EXPLAINING_RATE = IMPLAUSIBLE * SCATTERED_RATE;

/** The events to which a device with this CAP status can be attributed. An Actual device never joins an exercise. */
export function eventsForStatus(
  rule: QuorumRule,
  events: readonly DetectedEarthquake[],
  status: CapStatus,
): readonly DetectedEarthquake[] {
  const own = leastSeriousStatus(rule.status, status);
  return events.filter(
    (event) => leastSeriousStatus(event.lastPublished.status ?? statusOfEarthquake(rule, event), own) === own,
  );
}

/** The probability, by one source, that the earthquake shakes a place this strongly. */
function plausibilityOf(event: DetectedEarthquake, acceleration: number, growth: number) {
  const gain = SITE_GAIN * Math.max(1, event.posterior?.gain ?? 1) * growth;
  const isLong = magnitudeOf(event) >= LONG_RUPTURE_MAGNITUDE;
  return (field: Wavefield, untilS: number): number =>
    isLong && untilS >= field.slowS && untilS <= field.endS
      ? 1
      : exceedance((gain * Math.max(field.acceleration, field.fastAcceleration)) / acceleration);
}

/** Whether the earthquake can have shaken a place this strongly by then, if its waves have arrived. */
export function isPlausible(
  rule: QuorumRule,
  event: DetectedEarthquake,
  position: Position,
  timeUs: number,
  acceleration: number,
): boolean {
  const isPlausibleWith = (growth: number): boolean =>
    posteriorMean(rule, event, { position, timeUs }, plausibilityOf(event, acceleration, growth), IMPLAUSIBLE) >
    IMPLAUSIBLE;
  return isPlausibleWith(1) || (mayStillGrow(rule, event, timeUs) && isPlausibleWith(GROWTH_GAIN));
}

export const expectedAcceleration = (
  rule: QuorumRule,
  event: DetectedEarthquake,
  position: Position,
  timeUs: number,
): number => posteriorMean(rule, event, { position, timeUs }, (field) => field.acceleration);

export function hasArrived(rule: QuorumRule, event: DetectedEarthquake, position: Position, timeUs: number): boolean {
  const toleranceS = arrivalToleranceS(rule);
  const isAfter = ({ fastS }: Wavefield, timeS: number): number => Number(timeS >= fastS - toleranceS);
  return posteriorMean(rule, event, { position, timeUs }, isAfter, IMPLAUSIBLE) > IMPLAUSIBLE;
}

/** Whether `timeUs` lies between the P arrival at `position` and the end of strong shaking there, with more than a probability. */
export function isPassing(
  rule: QuorumRule,
  event: DetectedEarthquake,
  position: Position,
  timeUs: number,
  probability = IMPLAUSIBLE,
): boolean {
  const toleranceS = arrivalToleranceS(rule);
  const isWithin = ({ fastS, endS }: Wavefield, timeS: number): number =>
    Number(timeS >= fastS - toleranceS && timeS <= endS);
  return posteriorMean(rule, event, { position, timeUs }, isWithin, probability) > probability;
}

/** Whether the S wave has passed `position` by then. It can take seconds after its arrival to rise out of the P wave's coda. */
export function isAfterSlowWave(
  rule: QuorumRule,
  event: DetectedEarthquake,
  position: Position,
  timeUs: number,
): boolean {
  const isAfter = ({ slowS }: Wavefield, timeS: number): number => Number(timeS > slowS + SCATTERED_AFTER_S_WAVE_S);
  return posteriorMean(rule, event, { position, timeUs }, isAfter, 0.5) > 0.5;
}

/** A large earthquake begins like a small one. Its size is open until its waves have passed the first station. */
function mayStillGrow(rule: QuorumRule, event: DetectedEarthquake, timeUs: number): boolean {
  const [first] = event.members;
  return first === undefined || timeUs < first.onsetUs || isPassing(rule, event, first.position, timeUs, 0.5);
}

/** How often, per second, the earthquake causes a trigger like this one: as its P or S wave, or in its shaking. */
export function triggerRate(
  rule: QuorumRule,
  event: DetectedEarthquake,
  trigger: Trigger,
  { moving }: StationNetwork,
): number {
  // A renewal leaves all picks to the search for its source.
  if (event.isRenewal) return 0;
  const report = moving?.get(trigger.device);
  // Only the station's latest arrival is still being measured.
  const isLatest = report !== undefined && report.onsetUs - trigger.onsetUs < 1e6;
  const [untilUs, acceleration] = isLatest
    ? [report.untilUs, report.peak.acceleration]
    : [trigger.onsetUs + 1e6, trigger.peak];
  const at = { position: trigger.position, timeUs: untilUs };
  if (posteriorMean(rule, event, at, () => 1, 0) === 0) return 0;
  const [{ onsetErrorS }, { kind }] = [sourceModelOf(rule, true), onsetOf(trigger)];
  const plausibility = plausibilityOf(event, acceleration, mayStillGrow(rule, event, untilUs) ? GROWTH_GAIN : 1);
  return posteriorMean(rule, event, at, (field, untilS) => {
    const timeS = untilS - (untilUs - trigger.onsetUs) / 1e6;
    const scatteredUntilS = Math.min(field.endS, field.slowS + SCATTERED_AFTER_S_WAVE_S);
    const scattered = timeS > field.fastS && timeS < scatteredUntilS ? SCATTERED_RATE : 0;
    return plausibility(field, untilS) * (onsetDensity(field, { timeS, kind }, 0.5, onsetErrorS) + scattered);
  });
}

export const knownRate = (
  rule: QuorumRule,
  events: readonly DetectedEarthquake[],
  trigger: Trigger,
  network: StationNetwork,
): number =>
  eventsForStatus(rule, events, trigger.status).reduce(
    (sum, event) => sum + triggerRate(rule, event, trigger, network),
    0,
  );

/** Whether a source lies on the earthquake's fault or just beyond its end, at the time when the rupture passed there. */
export function isSameRupture(
  rule: QuorumRule,
  event: DetectedEarthquake,
  { position, timeUs, errorM }: EventOrigin,
): boolean {
  const { centre, timeUs: fromUs, sources } = posteriorOf(event);
  const place = new LocalPlaneProjection(centre).toPoint(position);
  const alike = sources.filter((source) => {
    const marginM = source.depthM + errorM + (source.aheadM + source.behindM) / 2;
    const lateS = (timeUs - fromUs) / 1e6 - source.timeS - faultDistanceM(source, place, 0) / RUPTURE_SPEED_M_S;
    return (
      faultDistanceM(source, place) <= marginM && lateS <= arrivalToleranceS(rule) + ruptureDurationS(source.magnitude)
    );
  });
  return alike.length > sources.length / 4;
}
