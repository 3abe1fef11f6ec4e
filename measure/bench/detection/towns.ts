/** Networks of six neighbouring stations, which is what a town has, and how well earthquakes are estimated from them. */
import { distanceM } from '../../../core/geo/position.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { uniformBetweenAt } from '../../../firmware-sim/random.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import type { BenchContext } from '../bench.ts';
import { offsetsToSites, offsetToPosition } from '../false-alerts/networks.ts';
import type { OffsetKm } from '../sequences/flat-earth.ts';
import { siteTotalsOf } from './recordings-report.ts';
import { formatValue, listNullFields, meanAbsolute, medianOrNull, roundOrNull } from './report-values.ts';
import { scoreCase } from './score-case.ts';
import { scoreRecording, type RecordingScore } from './score-recording.ts';
import { reportTold } from './score-told.ts';
import { simulateRecording, type EarthquakeCase } from './simulate-recording.ts';
import { recordedDeviceIds } from './transform-recording.ts';

const STATIONS = 6;
const SOURCE_WITHIN_M = 200_000;
/** Per earthquake, so that one large network does not decide the outcomes. */
const SAMPLED_TOWNS = 6;
const SIMULATED_TOWNS = 60;
const TARGETS = { magnitudeError: 0.7, lateCountdowns: 0.2 };

/** Each station that is in no earlier group forms one with its five nearest neighbours. */
export function* recordedTowns({ quake, recording, devices }: EarthquakeCase): Generator<EarthquakeCase> {
  const sending = new Set(recordedDeviceIds(recording));
  const stations = devices.flatMap(({ device, position }) =>
    position && sending.has(device) ? { device, position } : [],
  );
  if (stations.length < STATIONS || quake.expectsSilence) return;
  const grouped = new Set<string>();
  for (const { device, position } of stations.toSorted(
    (a, b) => distanceM(quake, a.position) - distanceM(quake, b.position),
  )) {
    if (grouped.has(device) || distanceM(quake, position) > SOURCE_WITHIN_M) continue;
    const nearest = stations.toSorted((a, b) => distanceM(position, a.position) - distanceM(position, b.position));
    const town = nearest.slice(0, STATIONS).map((station) => station.device);
    for (const member of town) grouped.add(member);
    const observed = quake.observed?.filter((site) => town.includes(site.device));
    yield {
      quake: { ...quake, recording: `${quake.recording} around ${device}`, observed },
      recording: recording.filter(({ device_id: id }) => town.includes(id)),
      devices: devices.filter((one) => town.includes(one.device)),
    };
  }
}

/** The stations of a town 4 to 16 km across. */
export function townOffsets(seed: number): OffsetKm[] {
  const halfKm = uniformBetweenAt(2, 8, seed, 1);
  const along = (axis: number, index: number): number => uniformBetweenAt(-halfKm, halfKm, seed, axis, index);
  return Array.from({ length: STATIONS }, (_, index) => [along(2, index), along(3, index)]);
}

/**
 * Towns 10 to 200 km from an earthquake that is felt there. Every sixth earthquake is deep, and every
 * fifth town has two dead sensors.
 */
export function* simulatedTowns(): Generator<EarthquakeCase> {
  for (let seed = 1; seed <= SIMULATED_TOWNS; seed += 1) {
    const between = (low: number, high: number, ...keys: number[]) => uniformBetweenAt(low, high, seed, ...keys);
    const [awayKm, azimuth] = [10 * 20 ** between(0, 1, 4), between(0, 2 * Math.PI, 5)];
    const depthKm = seed % 6 === 0 ? between(60, 140, 6) : between(6, 25, 6);
    const slantKm = Math.hypot(awayKm, depthKm);
    const magnitude = Math.round(10 * (2.2 + 1.6 * Math.log10(slantKm) + between(0, 1.5, 7))) / 10;
    const dead = seed % 5 === 0 ? [0, 1] : [];
    yield simulateRecording({
      name: `town ${seed}, ${Math.round(awayKm)} km away, ${Math.round(depthKm)} km deep, ${dead.length} dead`,
      source: { ...offsetToPosition([awayKm * Math.sin(azimuth), awayKm * Math.cos(azimuth)]), depthKm, magnitude },
      seed,
      dead,
      sites: offsetsToSites(townOffsets(seed)),
      untilS: Math.round(slantKm / 3.5) + 45,
    });
  }
}

export async function runTowns(towns: Iterable<EarthquakeCase>, rules: readonly Rule[], context: BenchContext) {
  const runs = [];
  for (const town of towns) runs.push(await scoreCase(town, rules, context));
  return runs;
}

export type TownRun = Awaited<ReturnType<typeof runTowns>>[number];

/** A few of one earthquake's towns, from the nearest to the farthest. */
export function sampleTowns(runs: readonly TownRun[]): TownRun[] {
  const count = Math.min(runs.length, SAMPLED_TOWNS);
  return Array.from({ length: count }, (_, index) => runs[Math.floor((index * runs.length) / count)] ?? []).flat();
}

/** Scores towns also at the network's other sites. A network that is no larger than a town has none. */
export function scoreOutsideTowns({ quake, devices }: EarthquakeCase, runs: readonly TownRun[]) {
  return runs.flatMap(({ devices: own, transitions, score }) => {
    const observed = quake.observed?.filter((site) => !own.some(({ device }) => device === site.device)) ?? [];
    if (observed.length === 0) return [];
    return { inside: score, outside: scoreRecording({ ...quake, observed }, transitions, devices) };
  });
}

function missesOf({ recording, detected, magnitude_error_final: error }: RecordingScore): string[] {
  if (!detected) return [`${recording}: not detected`];
  if (error === null) return [`${recording}: no magnitude`];
  return unless(Math.abs(error) <= TARGETS.magnitudeError, `${recording}: the final magnitude is ${error} off`);
}

/**
 * Shares are of the towns that raised an alert. A missing epicentre or magnitude counts as a wrong one.
 * @param isEachRequired makes every town without an alert or with a wrong magnitude a problem
 */
export function buildTownsReport(runs: readonly { readonly score: RecordingScore }[], isEachRequired = false): Report {
  const scores = runs.map(({ score }) => score);
  const alerted = scores.filter((score) => score.detected || score.false_alerts > 0);
  const share = (isRight: (score: RecordingScore) => boolean): number =>
    roundOrNull(alerted.filter(isRight).length / alerted.length, 3) ?? 1;
  const median = (key: 'stated_error_km_first' | 'epicentre_error_km_first') =>
    medianOrNull(
      alerted.map((score) => score[key]),
      1,
    );
  const [statedKm, errorKm] = [median('stated_error_km_first'), median('epicentre_error_km_first')];
  const fields = {
    towns: scores.length,
    alerted: alerted.length,
    first_within_twice_stated_error: share(
      (score) => (score.epicentre_error_km_first ?? Infinity) <= 2 * (score.stated_error_km_first ?? 0),
    ),
    stated_over_true_error: roundOrNull((statedKm ?? NaN) / (errorKm ?? NaN), 2),
    final_magnitude_within_limit: share(
      (score) => Math.abs(score.magnitude_error_final ?? Infinity) <= TARGETS.magnitudeError,
    ),
    magnitude_error_mean_final: meanAbsolute(alerted.map((score) => score.magnitude_error_final)),
    one_alert: share((score) => score.detected && score.false_alerts === 0 && score.second_alert === null),
    ...siteTotalsOf(scores),
  };
  const lines = [
    `${fields.alerted} of ${fields.towns} towns alerted`,
    `first epicentre ${formatValue(errorKm)} km off, stated ${formatValue(statedKm)} km (medians)`,
  ];
  const problems = isEachRequired ? scores.flatMap(missesOf) : [];
  const correctness = {
    first_within_twice_stated_error: { atLeast: 0.85 },
    stated_over_true_error: { atMost: 3 },
    final_magnitude_within_limit: isEachRequired ? {} : { atLeast: 0.9 },
    magnitude_error_mean_final: {},
    one_alert: { atLeast: 0.95 },
  };
  // Recordings may have no town, or only known misses.
  const skipped = isEachRequired && alerted.length === 0 ? listNullFields(fields) : [];
  return mergeReports([
    withClasses({ fields, lines, problems }, { correctness }, skipped),
    reportTold(scores, TARGETS.lateCountdowns),
    { fields: { per_town: scores.map(({ versions: _, ...score }) => score) } },
  ]);
}
