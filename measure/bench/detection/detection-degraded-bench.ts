import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { travelTimeS } from '../../../core/seismology/arrival.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';
import { selectCases } from '../select-cases.ts';
import { separateKnownMisses } from './known-misses.ts';
import type { RecordedQuake } from './network-folder.ts';
import { placesOrDefault } from './places.ts';
import { largestOrNull, listNullFields, roundOrNull, withoutNulls, type ReportValue } from './report-values.ts';
import { scoreCase } from './score-case.ts';
import { type RecordingScore } from './score-recording.ts';
import {
  recordedDeviceIds,
  withoutDataBefore,
  withKnock,
  withNoise,
  withoutDevice,
  withRecordingAdded,
  withTippedDevice,
  withWrongUnit,
} from './transform-recording.ts';
import { loadRecording, readRecordingsAndRules, type Recording } from './replay-recording.ts';

const MPU_6050_NOISE_GAL = 1.2;
const NOISE_SEEDS = [1, 2, 3];
const FORESHOCK = { gain: 0.02, earlierS: 20, withinM: 100_000 };
const OTHER_QUAKE_EARLIER_S = [20, 45];
const FAULT_BEFORE_ORIGIN_S = 8;
const S_WAVE_M_S = 3700;

interface LoadedQuake {
  readonly quake: RecordedQuake;
  readonly recording: Recording;
}

interface DegradedCase {
  readonly name: string;
  /** Includes the earthquakes that were mixed in. */
  readonly quake: RecordedQuake;
  /** Lazy, so that only one transformed copy is in memory. */
  readonly build: () => Recording;
}

/** Conditions under which a large earthquake must still be detected. */
function listDegradedConditions(main: LoadedQuake, others: readonly LoadedQuake[]): DegradedCase[] {
  const { quake, recording } = main;
  const preceded = (label: string, earlier: LoadedQuake, earlierS: number, gain = 1): DegradedCase => {
    const shiftUs = quake.originUs - earlierS * 1e6 - earlier.quake.originUs;
    const mixedIn = [earlier.quake, ...earlier.quake.aftershocks].map((one) => ({
      ...one,
      originUs: one.originUs + shiftUs,
    }));
    return {
      name: `${label}, ${earlierS} s earlier`,
      quake: { ...quake, others: [...quake.others, ...mixedIn] },
      build: () => withRecordingAdded(recording, earlier.recording, shiftUs / 1e6, gain),
    };
  };
  return [
    ...recordedDeviceIds(recording).map((device) => ({
      name: `without ${device}`,
      quake,
      build: () => withoutDevice(recording, device),
    })),
    ...NOISE_SEEDS.map((seed) => ({
      name: `MPU-6050 noise, seed ${seed}`,
      quake,
      build: () => withNoise(recording, MPU_6050_NOISE_GAL, seed),
    })),
    preceded(`foreshock (itself at ${FORESHOCK.gain * 100} %)`, main, FORESHOCK.earlierS, FORESHOCK.gain),
    ...others.flatMap((other) => {
      const kind = distanceM(other.quake, quake) <= FORESHOCK.withinM ? 'foreshock' : 'distant earthquake';
      return OTHER_QUAKE_EARLIER_S.map((earlierS) => preceded(`${kind} (${other.quake.recording})`, other, earlierS));
    }),
    { name: 'restarted at the origin time', quake, build: () => withoutDataBefore(recording, quake.originUs / 1e6) },
  ];
}

/** Faults injected into the devices nearest the epicentre, which have most weight, before and during the shaking. */
function listSensorFaults({ quake, recording }: LoadedQuake, devices: readonly ReplayDevice[]): DegradedCase[] {
  const sending = new Set(recordedDeviceIds(recording));
  const byDistance = devices
    .flatMap(({ device, position }) =>
      position !== undefined && sending.has(device) ? [{ device, awayM: distanceM(quake, position) }] : [],
    )
    .sort((a, b) => a.awayM - b.awayM);
  const [nearest] = byDistance;
  if (nearest === undefined) return [];
  const pair = byDistance.slice(0, 2).map(({ device }) => device);
  const originS = quake.originUs / 1e6;
  const faultTimes = quake.expectsSilence
    ? { 'in the quiet': recording[recording.length >> 1]?.cloud_t ?? originS }
    : {
        'before the origin': originS - FAULT_BEFORE_ORIGIN_S,
        'in the S wave': originS + travelTimeS(nearest.awayM, quake.depthM, S_WAVE_M_S),
      };
  return [
    ...Object.entries(faultTimes).flatMap(([when, atS]) => [
      { name: `${pair.join(' and ')} knocked ${when}`, quake, build: () => withKnock(recording, pair, atS) },
      {
        name: `${nearest.device} tipped over ${when}`,
        quake,
        build: () => withTippedDevice(recording, nearest.device, atS),
      },
    ]),
    { name: `${nearest.device} sends gal`, quake, build: () => withWrongUnit(recording, nearest.device) },
  ];
}

const TARGETS = { alertS: 40, magnitudeBelowCatalogue: 0.9, magnitudeChange: 0.5 };
/** Checked for each case, so that known misses can be told apart. */
const SCORES = {
  detected: {},
  latest_alert_s_after_origin: {},
  lowest_final_magnitude: {},
  largest_magnitude_change: {},
  false_alerts: {},
};

type CaseResult = ReturnType<typeof resultOf>;
type FaultResult = CaseResult & { readonly magnitude_change: ReportValue; readonly lost: boolean };

export async function runDetectionDegraded(context: BenchContext): Promise<Report> {
  const { devices, quakes, rules } = readRecordingsAndRules(context);
  const loaded: LoadedQuake[] = [];
  for (const quake of quakes) loaded.push({ quake, recording: await loadRecording(quake) });

  const [largest, ...smaller] = loaded
    .filter(({ quake }) => !quake.expectsSilence)
    .sort((a, b) => b.quake.magnitude - a.quake.magnitude);
  const degraded = largest === undefined ? [] : listDegradedConditions(largest, smaller);
  const labelOf = ({ name, quake }: DegradedCase): string => `${quake.recording} ${name}`;
  const all = [...degraded, ...loaded.flatMap((source) => listSensorFaults(source, devices))];
  const selected = selectCases(all.map(labelOf), context.only);
  const isSelected = (one: DegradedCase): boolean => selected.includes(labelOf(one));
  const run = async ({ name, quake, build }: DegradedCase): Promise<CaseResult> => {
    const places = placesOrDefault(quake, context.place);
    const { score } = await scoreCase({ quake, recording: build(), devices, variant: name, places }, rules, context);
    return resultOf(name, score);
  };

  const conditions: CaseResult[] = [];
  for (const one of degraded.filter(isSelected)) conditions.push(await run(one));
  const faults: FaultResult[] = [];
  for (const source of loaded) {
    const cases = listSensorFaults(source, devices).filter(isSelected);
    if (cases.length === 0) continue;
    const unchanged = await run({ name: 'unchanged', quake: source.quake, build: () => source.recording });
    for (const one of cases) faults.push(comparedWith(unchanged, await run(one)));
  }
  return separateKnownMisses(report(conditions, faults), selected);
}

function resultOf(name: string, score: RecordingScore) {
  return {
    recording: score.recording,
    case: name,
    detected: score.detected && !score.cancelled,
    alert_s_after_origin: score.alert_s_after_origin,
    severity_highest: score.severity_highest,
    magnitude_final: score.magnitude_final,
    magnitude_error_final: score.magnitude_error_final,
    epicentre_error_km_final: score.epicentre_error_km_final,
    false_alerts: score.false_alerts,
    phantoms: score.phantoms,
    places: score.places,
  };
}

function comparedWith(unchanged: CaseResult, result: CaseResult): FaultResult {
  return {
    ...result,
    magnitude_change: roundOrNull((result.magnitude_final ?? NaN) - (unchanged.magnitude_final ?? NaN), 2),
    lost: unchanged.detected && !result.detected,
  };
}

function report(conditions: readonly CaseResult[], faults: readonly FaultResult[]): Report {
  const alertsS = conditions.map((one) => one.alert_s_after_origin);
  const changes = withoutNulls(faults.map((one) => one.magnitude_change));
  const fields = {
    conditions: conditions.length,
    detected: conditions.filter(({ detected }) => detected).length,
    latest_alert_s_after_origin: largestOrNull(alertsS, 2),
    lowest_final_magnitude: roundOrNull(Math.min(...withoutNulls(conditions.map((one) => one.magnitude_final))), 2),
    faults: faults.length,
    largest_magnitude_change: largestOrNull(changes.map(Math.abs), 2),
    false_alerts: sum([...conditions, ...faults].map((one) => one.false_alerts)),
    per_condition: conditions,
    per_fault: faults,
  };
  const labelled = (one: CaseResult, problems: readonly string[]): string[] =>
    [...problems, ...(one.false_alerts > 0 ? [`${one.false_alerts} false alerts`] : [])].map(
      (problem) => `${one.recording} ${one.case}: ${problem}`,
    );
  const lines = [`${conditions.length} conditions of the largest earthquake, and ${faults.length} sensor faults`];
  const problems = [
    ...conditions.flatMap((one) => labelled(one, conditionProblems(one))),
    ...faults.flatMap((one) => labelled(one, faultProblems(one))),
  ];
  return withClasses({ fields, lines, problems }, { correctness: SCORES }, listNullFields(fields));
}

function conditionProblems(result: CaseResult): string[] {
  if (!result.detected) return ['not detected'];
  const { alert_s_after_origin: alertS, magnitude_final: magnitude, magnitude_error_final: error } = result;
  return [
    ...((alertS ?? 0) > TARGETS.alertS ? [`alert after ${alertS} s, more than ${TARGETS.alertS}`] : []),
    ...(error === null ? ['no magnitude'] : []),
    ...((error ?? 0) < -TARGETS.magnitudeBelowCatalogue
      ? [`final magnitude ${magnitude}, more than ${TARGETS.magnitudeBelowCatalogue} below the catalogue`]
      : []),
  ];
}

function faultProblems({ lost, magnitude_change: change }: FaultResult): string[] {
  if (lost) return ['not detected'];
  return Math.abs(change ?? 0) > TARGETS.magnitudeChange ? [`magnitude changed by ${change}`] : [];
}
