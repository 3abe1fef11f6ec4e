import { NONE } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { reportFields } from '../report-fields.ts';
import {
  largestOrNull,
  listNullFields,
  meanAbsolute,
  medianOrNull,
  roundOrNull,
  withoutNulls,
  type ReportValue,
} from './report-values.ts';
import type { RecordingScore } from './score-recording.ts';
import { reportTold } from './score-told.ts';
import { SECOND_ALERT } from './second-alert.ts';

const TARGETS = { epicentreKm: 25, delayS: 0.5, overestimate: 0.7, withinStatedError: 5 / 6, lateCountdowns: 0.1 };
const SCORES = {
  detected: {},
  false_alerts: NONE,
  largest_delay_s_against_sparse_rules: {},
  epicentre_error_km_median: {},
  within_twice_stated_error: {},
  magnitude_error_mean_final: { atMost: 0.5 },
  magnitude_overestimate_largest: {},
};

export interface ScoreWithBaseline extends RecordingScore {
  /** Null unless both rule sets detect the earthquake. */
  readonly delay_s_against_sparse_rules: ReportValue;
}

type Totals = ReturnType<typeof totalsOf>;

export function buildRecordingsReport(scores: readonly ScoreWithBaseline[]): Report {
  const totals = totalsOf(scores);
  const problems = [...scores.flatMap(checkRecording), ...checkEpicentres(totals)];
  const report = { fields: totals, problems };
  // Without an alert there is nothing to score, and the sparse rules need not raise one.
  const skipped = listNullFields(totals).filter((name) => totals.detected === 0 || name.endsWith('sparse_rules'));
  return mergeReports([
    reportFields(report, { correctness: SCORES }, skipped),
    reportTold(scores, TARGETS.lateCountdowns),
    { fields: { per_recording: scores } },
  ]);
}

function totalsOf(scores: readonly ScoreWithBaseline[]) {
  const column = <Key extends keyof ScoreWithBaseline>(key: Key): ScoreWithBaseline[Key][] =>
    scores.map((score) => score[key]);
  return {
    recordings: scores.length,
    earthquakes: scores.filter(({ expect }) => expect === 'alert').length,
    detected: scores.filter(({ detected }) => detected).length,
    false_alerts: sum(column('false_alerts')),
    median_alert_s_after_origin: medianOrNull(column('alert_s_after_origin'), 2),
    largest_delay_s_against_sparse_rules: largestOrNull(column('delay_s_against_sparse_rules'), 2),
    epicentre_error_km_median: medianOrNull(column('epicentre_error_km_first'), 1),
    epicentre_error_km_final_median: medianOrNull(column('epicentre_error_km_final'), 1),
    stated_error_km_final_median: medianOrNull(column('stated_error_km_final'), 1),
    located: withoutNulls(column('epicentre_error_km_final')).length,
    within_twice_stated_error: scores.filter(
      (score) => (score.epicentre_error_km_final ?? Infinity) <= 2 * (score.stated_error_km_final ?? 0),
    ).length,
    with_magnitude: withoutNulls(column('magnitude_final')).length,
    magnitude_error_mean_first: meanAbsolute(column('magnitude_error_first')),
    magnitude_error_mean_after_5_s: meanAbsolute(column('magnitude_error_after_5_s')),
    magnitude_error_mean_final: meanAbsolute(column('magnitude_error_final')),
    aftershocks: sum(column('aftershocks')),
    aftershocks_found: sum(column('aftershocks_found')),
    magnitude_overestimate_largest: largestOrNull(column('magnitude_error_highest'), 2),
    ...siteTotalsOf(scores),
  };
}

export function siteTotalsOf(scores: readonly RecordingScore[]) {
  return {
    sites: countSites(scores.flatMap(({ sites }) => sites ?? [])),
    sites_vi: countSites(scores.flatMap(({ sites_vi: sites }) => sites ?? [])),
  };
}

function countSites(scored: readonly NonNullable<RecordingScore['sites']>[]) {
  if (scored.length === 0) return null;
  const count = (key: keyof (typeof scored)[number]): number => sum(scored.map((sites) => sites[key].length));
  return {
    warned: count('warned'),
    in_time: count('in_time'),
    late: count('late'),
    missed: count('missed'),
    needless: count('needless'),
    needless_share: roundOrNull(count('needless') / count('warned'), 3),
  };
}

function checkRecording(score: ScoreWithBaseline): string[] {
  const { delay_s_against_sparse_rules: delayS, magnitude_error_highest: excess } = score;
  return [
    ...unless(score.detected || score.expect !== 'alert', 'not detected'),
    ...unless((excess ?? 0) <= TARGETS.overestimate, `a magnitude was ${excess} above the catalogue`),
    ...unless(!score.cancelled, 'the alert was cancelled'),
    ...unless((delayS ?? 0) <= TARGETS.delayS, `the alert came ${delayS} s later than with the sparse rules`),
    ...unless(score.second_alert === null, SECOND_ALERT),
  ].map((problem) => `${score.recording}: ${problem}`);
}

/** A source outside the network cannot be located well; that is acceptable if the alert's stated error covers it. */
function checkEpicentres(totals: Totals): string[] {
  const isErrorStated = totals.within_twice_stated_error >= TARGETS.withinStatedError * totals.located;
  const errorKm = totals.epicentre_error_km_median ?? 0;
  if (errorKm <= TARGETS.epicentreKm || isErrorStated) return [];
  return [`the epicentre is ${errorKm} km off, more than ${TARGETS.epicentreKm} km and than twice the stated error`];
}
