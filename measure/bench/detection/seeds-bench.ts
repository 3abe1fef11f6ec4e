/** The sampling error of the early magnitude. The warned area keeps the highest estimate, so it keeps that error too. */
import type { SeededRule } from '../../../core/detection/quorum/locate.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { selectCases } from '../select-cases.ts';
import { matchAlertsToQuakes } from './match-alerts.ts';
import { listRecordings, loadRecording, replayRecording, type Recording } from './replay-recording.ts';
import { largestOrNull, meanAbsolute, roundOrNull } from './report-values.ts';
import type { EarthquakeCase } from './simulate-recording.ts';
import { recordedTowns } from './towns.ts';

const SEEDS = [0, 1, 2];
const TOWNS_PER_EARTHQUAKE = 6;
/** The early magnitude is the highest of an alert's first seconds. */
const EARLY_US = 7e6;
/** The alert must come within this time of the origin. */
const ALERT_WITHIN_US = 60e6;
const CLASSES = {
  correctness: { early_magnitude_range_mean: { atMost: 0.2 } },
  information: { early_magnitude_range_largest: {}, first_magnitude_range_mean: {}, first_magnitude_range_largest: {} },
};

const until = (recording: Recording, endUs: number): Recording =>
  recording.filter(({ cloud_t: arrivedS }) => arrivedS * 1e6 <= endUs);

/** The magnitudes of the alert's first seconds, for each seed with which the town raises one. */
function earlyMagnitudes({ quake, recording, devices }: EarthquakeCase, rules: readonly Rule[]): number[][] {
  let endUs = quake.originUs + ALERT_WITHIN_US + EARLY_US;
  return SEEDS.map((samplerSeed) => {
    const seeded = rules.map((rule): Rule | SeededRule => (rule.kind === 'quorum' ? { ...rule, samplerSeed } : rule));
    const transitions = replayRecording(until(recording, endUs), devices, seeded);
    const { matched } = matchAlertsToQuakes([quake, ...quake.others, ...quake.aftershocks], transitions, devices);
    const versions = matched.get(quake)?.versions ?? [];
    const earlyUs = (versions[0]?.publishedUs ?? Infinity) + EARLY_US;
    // Another seed may alert later, but hardly by as much again.
    endUs = Math.min(endUs, earlyUs + EARLY_US);
    return versions.flatMap(({ publishedUs, evidence }) =>
      publishedUs <= earlyUs ? (evidence.shaking?.magnitude ?? []) : [],
    );
  }).filter((magnitudes) => magnitudes.length > 0);
}

const rangeOf = (values: readonly number[]) => roundOrNull(Math.max(...values) - Math.min(...values), 1);

export async function runSeeds(context: BenchContext): Promise<Report> {
  const { only, progress, stop } = context;
  const towns = [];
  const recordings = listRecordings(context);
  const selected = selectCases(
    recordings.map(({ quake }) => quake.recording),
    only,
  );
  for (const { quake, devices, rules } of recordings) {
    if (!selected.includes(quake.recording)) continue;
    const recording = await loadRecording(quake);
    for (const town of [...recordedTowns({ quake, recording, devices })].slice(0, TOWNS_PER_EARTHQUAKE)) {
      await yieldOrStop(stop);
      const runs = earlyMagnitudes(town, rules);
      if (runs.length === 0) continue;
      const first = runs.map(([magnitude = NaN]) => magnitude);
      const early = runs.map((magnitudes) => Math.max(...magnitudes));
      towns.push({ town: town.quake.recording, first, early });
      progress(`${town.quake.recording}: first M ${first.join(', ')}; early M ${early.join(', ')}`);
    }
  }
  return reportOf(towns);
}

function reportOf(towns: readonly { readonly first: number[]; readonly early: number[] }[]): Report {
  const complete = towns.filter(({ first }) => first.length === SEEDS.length);
  const firstRanges = complete.map(({ first }) => rangeOf(first));
  const earlyRanges = complete.map(({ early }) => rangeOf(early));
  const fields = {
    towns: complete.length,
    towns_without_some_seeds: towns.length - complete.length,
    early_magnitude_range_mean: meanAbsolute(earlyRanges),
    early_magnitude_range_largest: largestOrNull(earlyRanges, 1),
    first_magnitude_range_mean: meanAbsolute(firstRanges),
    first_magnitude_range_largest: largestOrNull(firstRanges, 1),
    per_town: towns,
  };
  const lines = [`${complete.length} of ${towns.length} towns have a magnitude with every seed`];
  return withClasses({ fields, lines }, CLASSES);
}
