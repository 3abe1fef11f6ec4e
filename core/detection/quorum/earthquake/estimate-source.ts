/** Estimates an earthquake's hypocentre, magnitude and shaking from all that its stations have reported. */
import { leastSeriousStatus } from '../../../alerts/alert.ts';
import { distanceM } from '../../../geo/position.ts';
import { AFTERSHOCKS } from '../../../seismology/infer-source.ts';
import { predictFootprints } from '../../../seismology/predict-shaking.ts';
import { severityIntensity } from '../../../seismology/severity-intensity.ts';
import { expectedFootprints } from '../../../seismology/shaking.ts';
import { estimateShaking } from '../../../seismology/estimate-shaking.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { SCATTERED_RATE } from './explain.ts';
import { locate, onsetOf, representativeRecords, type StationRecord } from '../locate.ts';
import { phaseResidualsS } from '../quorum-event.ts';
import { statusOfEarthquake, type DetectedEarthquake, type StationMeasurement } from './detected-earthquake.ts';
import { withoutSilenceIfThinned } from '../thinning.ts';
import { independentVoters, SAME_ARRIVAL_US, sortedByOnset, type StationNetwork, type Trigger } from '../trigger.ts';
import { coincidenceWindowS } from '../window.ts';

/** Three onsets are the fewest that say where a source is. */
const ONSETS_TO_LOCATE = 3;

export function estimateSource(
  rule: QuorumRule,
  event: DetectedEarthquake,
  network: StationNetwork,
  effort: number,
): DetectedEarthquake {
  const status = statusOfEarthquake(rule, event);
  // Exercise devices never influence an Actual earthquake.
  const trusted = <T extends Pick<Trigger, 'status'>>(all: readonly T[] = []): T[] =>
    all.filter((one) => leastSeriousStatus(one.status, status) === status);
  const [members, measurements] = [sortedByOnset(trusted(event.members)), trusted(event.measurements)];
  const records = independentVoters(recordsOf(rule, event, members, measurements));
  // Every source is timed from the anchor, so it must not be a station that was already moving when its data began.
  const untimed = new Set(measurements.filter(({ resumedUs }) => resumedUs !== undefined).map(({ device }) => device));
  const anchor = members.find(({ device }) => !untimed.has(device)) ?? members[0];
  if (anchor === undefined || records.length < 2) return event;
  const used = representativeRecords(records);
  const heard = new Set([...event.members, ...(event.measurements ?? [])].map(({ device }) => device));
  // An onset among the first can move the source anywhere, so the search starts afresh each time they have grown by a fifth.
  const onsets = used.reduce((sum, record) => sum + record.onsets.length, 0);
  const isSettled = event.measurements !== undefined && onsets < 1.2 * event.locatedFrom;
  const { posterior } = event;
  const options = { heard, effort, earlier: isSettled ? posterior : undefined, mainshock: posterior?.mainshock };
  const found = locate(rule, anchor, used, withoutSilenceIfThinned(event, network), options);
  // The waves had reached the anchor when the alert was raised, so a much later onset belongs to an aftershock.
  const isTimely = ({ onsets: [first], position }: StationRecord): boolean =>
    (first?.timeUs ?? Infinity) - event.raisedUs <=
    coincidenceWindowS(rule, distanceM(position, anchor.position)) * 1e6;
  const isLocated =
    event.origin !== undefined || (!event.isRenewal && records.filter(isTimely).length >= ONSETS_TO_LOCATE);
  const located = {
    ...event,
    origin: isLocated ? found.origin : undefined,
    locatedFrom: isSettled ? event.locatedFrom : event.measurements ? onsets : records.length,
    staleness: 0,
  };
  if (event.measurements === undefined) return located;
  const fixed = measurements.filter(({ isFixed }) => isFixed);
  const measured = independentVoters(fixed.sort((a, b) => b.intensity - a.intensity));
  // No single device decides the magnitude. If the others turn out to be faulty, the published one stays.
  const hasMagnitude = isLocated && used.filter(({ motion }) => motion !== undefined).length >= 2;
  const { source: kept, magnitude: keptMagnitude, magnitude_range: keptRange } = event.shaking ?? {};
  const { position } = found.origin;
  const modelled = hasMagnitude
    ? {
        source: { position, magnitude: found.magnitude, range: found.magnitudeRange },
        predicted: predictFootprints(found.soFar, position, measured),
      }
    : {
        source:
          kept && keptMagnitude !== undefined
            ? { position: kept, magnitude: keptMagnitude, range: keptRange }
            : undefined,
        predicted: kept && [kept],
      };
  // While the source may as well lie on the other side of the first station, that station names the earthquake.
  const near = distanceM(position, anchor.position) <= 2 * found.origin.errorM ? anchor.position : undefined;
  const input = { ...modelled, measured, near, quorum: rule.k, sWaveMS: rule.wave?.slow_m_s ?? Infinity };
  const shaking = estimateShaking(input, event.shaking);
  return {
    ...located,
    posterior: used.some(({ motion }) => motion !== undefined) ? found.posterior : posterior,
    shaking: expectedFootprints(shaking).length === 0 ? event.shaking : shaking,
    severityIntensity: severityIntensity(input, hasMagnitude ? found.soFar : undefined),
  };
}

/** One for each station, earliest first. */
function recordsOf(
  rule: QuorumRule,
  event: DetectedEarthquake,
  members: readonly Trigger[],
  measurements: readonly StationMeasurement[],
): StationRecord[] {
  const votes = new Map(members.map((member) => [member.device, member]));
  const measured = new Map(measurements.map((measurement) => [measurement.device, measurement]));
  const stations = new Map<string, Trigger | StationMeasurement>([...votes, ...measured]);
  const { mainshock } = event.posterior ?? {};
  const records = [...stations.values()].map(({ device, site, owner, position }) => {
    const measurement = measured.get(device);
    const motion = measurement && hasPeak(rule, event, measurement) ? measurement : undefined;
    // Among aftershocks, even a station that has come to rest triggers often.
    const isAftershock = mainshock !== undefined && distanceM(mainshock.position, position) <= AFTERSHOCKS.withinM;
    const own = onsetsOf(votes.get(device), measurement);
    const onsets = isAftershock ? own.map((one) => ({ ...one, otherRate: SCATTERED_RATE })) : own;
    return { device, site, owner, position, motion, onsets };
  });
  const firstUs = ({ onsets, motion }: StationRecord): number => onsets[0]?.timeUs ?? motion?.untilUs ?? Infinity;
  return records.filter((record) => firstUs(record) < Infinity).sort((a, b) => firstUs(a) - firstUs(b));
}

/** A station whose data resumed after the S wave may have missed the peak. */
function hasPeak(
  rule: QuorumRule,
  { origin }: DetectedEarthquake,
  { position, peak, resumedUs }: StationMeasurement,
): boolean {
  const isLate =
    origin !== undefined &&
    resumedUs !== undefined &&
    phaseResidualsS(rule, origin, { position, onsetUs: resumedUs }).slowS > 0;
  return peak.acceleration > 0 && !isLate;
}

/** What a station picks after a gap in the shaking is not its onset. */
function onsetsOf(vote: Trigger | undefined, measurement: StationMeasurement | undefined): StationRecord['onsets'] {
  const { onset, laterOnsetUs, resumedUs } = measurement ?? {};
  if (resumedUs !== undefined) return [];
  const first = onset && {
    onsetUs: onset.timeUs,
    isEmergent: !onset.isSharp || undefined,
    isInCoda: onset.isInCoda === true || undefined,
  };
  const later = laterOnsetUs === undefined ? undefined : { onsetUs: laterOnsetUs };
  const all = [vote, first, later].filter((one) => one !== undefined);
  const distinct = all.filter((one, index) =>
    all.slice(0, index).every((other) => Math.abs(other.onsetUs - one.onsetUs) > SAME_ARRIVAL_US),
  );
  return distinct
    .sort((a, b) => a.onsetUs - b.onsetUs)
    .map((one, index) => onsetOf(index === 0 ? one : { ...one, isInCoda: true }));
}
