/** The magnitude and expected shaking of an earthquake, from what its stations have measured so far. */
import { leastSeriousStatus } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { intensityClass } from '../../../seismology/intensity.ts';
import { estimateMagnitude, MIN_SIGNAL_TO_NOISE, type StationAmplitude } from '../../../seismology/magnitude.ts';
import type { Shaking } from '../../../seismology/shaking.ts';
import { estimateShaking, farthestWarnedM, peakIntensity } from '../../../seismology/warned-area.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import type { Origin } from '../origin.ts';
import { delaysS, statusOf, type Measurement, type QuorumEvent } from '../quorum-event.ts';
import { votersAmong } from '../trigger.ts';

/** Shaking goes on for a while after the S wave has arrived. */
const AFTER_S_WAVE_S = 10;
/** Errors of the epicentre up to which the time of the S wave is trusted, and the depth is. */
const TRUSTED_ERROR_M = 30_000;
const RESOLVED_DEPTH_ERROR_M = 10_000;
/** An onset that is less late than this is a P wave that was picked or located badly. */
const MIN_S_AFTER_P_S = 1.5;
/** Growth that is published at once, without waiting for the next second. */
const URGENT_GROWTH = 0.5;

/** Undefined while nothing can be said. */
export function estimate(rule: QuorumRule, event: QuorumEvent): Shaking | undefined {
  const { origin, shaking: before } = event;
  const stations = trustedStations(rule, event).filter((station) => hasSignal(event, station));
  const magnitude = origin && estimateMagnitude(stations.map((station) => amplitudeOf(rule, origin, station)));
  const measured = stations.filter(({ isFixed }) => isFixed);
  const source = origin && magnitude !== undefined ? { position: origin.position, magnitude } : undefined;
  const shaking = estimateShaking({ source, measured, sWaveMS: rule.wave?.slow_m_s ?? Infinity }, before);
  return source === undefined && shaking.warned.length === 0 ? before : shaking;
}

/** An S wave taken for a P wave adds a whole magnitude, so any doubt is resolved towards the S wave. */
function amplitudeOf(rule: QuorumRule, origin: Origin, station: Measurement): StationAmplitude {
  const { position, untilUs, onset, laterOnsetUs, peak, background } = station;
  const { fastS, slowS } = delaysS(rule, origin, { position, onsetUs: untilUs });
  const agoS = (timeUs = -Infinity): number => (untilUs - timeUs) / 1e6;
  const sArrivalErrorS = Math.max(0, origin.errorM - TRUSTED_ERROR_M) / (rule.wave?.slow_m_s ?? Infinity);
  const sharpOnsets = [onset?.isSharp === true ? onset.timeUs : undefined, laterOnsetUs];
  const hasPickedS = sharpOnsets.some(
    (timeUs) => agoS(timeUs) < Math.min((fastS + slowS) / 2, fastS - MIN_S_AFTER_P_S),
  );
  return {
    distanceM: distanceM(origin.position, position),
    depthM: origin.errorM <= RESOLVED_DEPTH_ERROR_M ? origin.depthM : undefined,
    peak,
    background,
    afterPS: Math.min(Math.max(fastS, 0), agoS(onset?.timeUs)),
    afterSS: hasPickedS ? Infinity : slowS + sArrivalErrorS,
  };
}

/** One for each site and owner. Exercise devices never influence an Actual alert. */
function trustedStations(rule: QuorumRule, event: QuorumEvent): readonly Measurement[] {
  const status = statusOf(rule, event);
  const trusted = (event.measurements ?? []).filter((station) => leastSeriousStatus(station.status, status) === status);
  return votersAmong(trusted.sort((a, b) => (a.onset?.timeUs ?? a.untilUs) - (b.onset?.timeUs ?? b.untilUs)));
}

/** Motion that barely rose above the noise, or above an earlier coda, says nothing about this earthquake. */
function hasSignal({ strongMotionStatus }: QuorumEvent, { onset, peak, background, isStrong }: Measurement): boolean {
  if (onset?.isSharp === true || peak.displacement > MIN_SIGNAL_TO_NOISE * background.displacement) return true;
  return isStrong && (onset !== undefined || strongMotionStatus !== undefined);
}

export function hasChanged(before: Shaking | undefined, after: Shaking | undefined): boolean {
  return after?.magnitude !== before?.magnitude || after?.warned !== before?.warned;
}

export function isUrgent(before: Shaking | undefined, after: Shaking | undefined): boolean {
  const classOf = (shaking: Shaking | undefined): number => intensityClass(peakIntensity(shaking?.warned ?? []));
  return classOf(after) > classOf(before) || (after?.magnitude ?? 0) >= (before?.magnitude ?? 0) + URGENT_GROWTH;
}

/** When the S wave has passed the last warned place, Unix microseconds; 0 without an origin. */
export function passedUs({ origin, shaking }: QuorumEvent): number {
  if (origin === undefined || shaking === undefined) return 0;
  const travelS = Math.hypot(farthestWarnedM(shaking, origin.position), origin.depthM) / shaking.s_wave_m_s;
  return origin.timeUs + (travelS + AFTER_S_WAVE_S) * 1e6;
}
