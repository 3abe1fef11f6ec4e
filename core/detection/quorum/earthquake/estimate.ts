/** Estimates an earthquake's magnitude and expected shaking from its stations' measurements so far. */
import { leastSeriousStatus } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { correctNearSource, type LocatedAmplitude } from '../../../seismology/near-source.ts';
import { intensityClass } from '../../../seismology/intensity.ts';
import { estimateMagnitude, MIN_SIGNAL_TO_NOISE, peakDelayS, ruptureDurationS } from '../../../seismology/magnitude.ts';
import { expectedFootprints, type ShakingEstimate } from '../../../seismology/shaking.ts';
import {
  estimateShaking,
  maxWarnedDistanceM,
  peakIntensity,
  type ShakingInput,
} from '../../../seismology/warned-area.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import type { EventOrigin } from '../origin.ts';
import { phaseResidualsS, eventStatusOf, type StationMeasurement, type QuorumEvent } from '../quorum-event.ts';
import { independentVoters } from '../trigger.ts';

/** Shaking continues for this long after the S wave has arrived. */
const AFTER_S_WAVE_S = 10;
/** Maximum epicentre errors at which the predicted S arrival, and the depth, are trusted. */
const TRUSTED_ERROR_M = 30_000;
export const RESOLVED_DEPTH_ERROR_M = 10_000;
/** An onset that follows the predicted P arrival by less than this is a badly picked or located P wave. */
const MIN_S_AFTER_P_S = 1.5;
/** A magnitude increase of this size is published immediately instead of at the next one-second update. */
const URGENT_GROWTH = 0.5;

/**
 * Undefined until there are enough measurements. If stations later disagree or turn out to be faulty, the published
 * estimate stays until a new one replaces it.
 */
export function estimateEventShaking(rule: QuorumRule, event: QuorumEvent): ShakingEstimate | undefined {
  const { origin, shaking: before } = event;
  const stations = trustedStations(rule, event).filter((station) => hasSignal(event, station));
  const amplitudes =
    origin === undefined
      ? []
      : stations
          .filter((station) => !hasMissedPeak(rule, origin, station, before?.magnitude))
          .map((station) => amplitudeOf(rule, origin, station, before?.magnitude));
  const magnitude = origin && estimateMagnitude(correctNearSource(amplitudes, origin));
  const measured = stations.filter(({ isFixed }) => isFixed);
  const source = origin && magnitude !== undefined ? { position: origin.position, magnitude } : sourceOf(before);
  const shaking = estimateShaking({ source, measured, sWaveMS: rule.wave?.slow_m_s ?? Infinity }, before);
  return expectedFootprints(shaking).length === 0 ? before : shaking;
}

function sourceOf(shaking: ShakingEstimate | undefined): ShakingInput['source'] {
  const { source, magnitude } = shaking ?? {};
  return source && magnitude !== undefined ? { position: { lat: source.lat, lon: source.lon }, magnitude } : undefined;
}

/** Whether the station's data resumed only after the strongest shaking, so that it would understate the magnitude. */
function hasMissedPeak(
  rule: QuorumRule,
  origin: EventOrigin,
  { position, resumedUs }: StationMeasurement,
  magnitude: number | undefined,
): boolean {
  if (resumedUs === undefined) return false;
  return phaseResidualsS(rule, origin, { position, onsetUs: resumedUs }).slowS > ruptureDurationS(magnitude ?? 0) / 2;
}

/** Mistaking an S wave for a P wave adds a whole magnitude unit, so ambiguous motion is treated as the S wave. */
function amplitudeOf(
  rule: QuorumRule,
  origin: EventOrigin,
  station: StationMeasurement,
  magnitude: number | undefined,
): LocatedAmplitude {
  const { position, untilUs, onset, laterOnsetUs, peak, background } = station;
  const { fastS, slowS } = phaseResidualsS(rule, origin, { position, onsetUs: untilUs });
  const agoS = (timeUs = -Infinity): number => (untilUs - timeUs) / 1e6;
  const sArrivalErrorS = Math.max(0, origin.errorM - TRUSTED_ERROR_M) / (rule.wave?.slow_m_s ?? Infinity);
  const sharpOnsets = [onset?.isSharp === true ? onset.timeUs : undefined, laterOnsetUs];
  const hasPickedS = sharpOnsets.some(
    (timeUs) => agoS(timeUs) < Math.min((fastS + slowS) / 2, fastS - MIN_S_AFTER_P_S),
  );
  return {
    position,
    distanceM: distanceM(origin.position, position),
    depthM: origin.errorM <= RESOLVED_DEPTH_ERROR_M ? origin.depthM : undefined,
    peak,
    background,
    afterPS: Math.min(Math.max(fastS, 0), agoS(onset?.timeUs)),
    afterSS: hasPickedS ? Infinity : slowS + sArrivalErrorS,
    hasPeaked: slowS >= peakDelayS(magnitude),
  };
}

/** One station per site and owner. Exercise devices never influence an Actual alert. */
function trustedStations(rule: QuorumRule, event: QuorumEvent): readonly StationMeasurement[] {
  const status = eventStatusOf(rule, event);
  const trusted = (event.measurements ?? []).filter((station) => leastSeriousStatus(station.status, status) === status);
  return independentVoters(trusted.sort((a, b) => (a.onset?.timeUs ?? a.untilUs) - (b.onset?.timeUs ?? b.untilUs)));
}

/** Motion that barely rose above the noise, or above an earlier coda, says nothing about this earthquake. */
function hasSignal(
  { strongMotionStatus }: QuorumEvent,
  { onset, peak, background, isStrong }: StationMeasurement,
): boolean {
  if (onset?.isSharp === true || peak.displacement > MIN_SIGNAL_TO_NOISE * background.displacement) return true;
  return isStrong && (onset !== undefined || strongMotionStatus !== undefined);
}

export function hasShakingChanged(before: ShakingEstimate | undefined, after: ShakingEstimate | undefined): boolean {
  return after?.magnitude !== before?.magnitude || after?.warned !== before?.warned;
}

export function hasIntensityClassRisen(
  before: ShakingEstimate | undefined,
  after: ShakingEstimate | undefined,
): boolean {
  const classOf = (shaking: ShakingEstimate | undefined): number =>
    intensityClass(peakIntensity(shaking?.warned ?? []));
  return classOf(after) > classOf(before) || (after?.magnitude ?? 0) >= (before?.magnitude ?? 0) + URGENT_GROWTH;
}

/** When the S wave has passed the farthest warned place, Unix microseconds; 0 without an origin. */
export function shakingEndsUs({ origin, shaking }: QuorumEvent): number {
  if (origin === undefined || shaking === undefined) return 0;
  const travelS = Math.hypot(maxWarnedDistanceM(shaking, origin.position), origin.depthM) / shaking.s_wave_m_s;
  return origin.timeUs + (travelS + AFTER_S_WAVE_S) * 1e6;
}
