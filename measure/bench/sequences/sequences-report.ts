import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import { formatValue, roundOrNull, withoutNulls } from '../detection/report-values.ts';
import type { SequenceScore, Timing } from './score-sequence.ts';
import type { SequenceKind } from './sequence-case.ts';

export interface SequenceResult extends SequenceScore {
  readonly name: string;
  readonly kind: SequenceKind;
  readonly source: 'simulated' | 'recorded';
}

const LIMITS = {
  // The goal is what the same shocks score when each comes alone.
  announced_in_time: { atLeast: 678, goal: 762 },
  missed: { atMost: 14, goal: 0 },
  stayed_silent: { atMost: 6, goal: 0 },
  too_high: { atMost: 125, goal: 60 },
};

/** @param caseCount the limits are counts over this many sequences, and are not checked for fewer */
export function buildSequencesReport(results: readonly SequenceResult[], caseCount: number): Report {
  const total = totalOf(results);
  const groups = [...Map.groupBy(results, ({ kind }) => kind), ...Map.groupBy(results, ({ source }) => source)].map(
    ([group, members]) => ({ group, ...totalOf(members) }),
  );
  const figures = {
    announced_in_time: total.push.in_time,
    missed: total.push.missed,
    stayed_silent: total.silenced.missed,
    too_high: total.too_high,
  };
  const rows = [...groups, { group: 'all', ...total }].map(
    (row) => `${row.group} (${row.sequences}): ${formatSequenceScore(row)}`,
  );
  return mergeReports([
    {
      fields: { ...total, ...figures, per_group: groups, per_sequence: results },
      lines: ['Bouts of later shocks are counted as in time/late/missed.', ...rows],
    },
    results.length === caseCount
      ? checkFigures(figures, { correctness: LIMITS })
      : { lines: [`The limits are for all ${caseCount} sequences, and were not checked.`] },
  ]);
}

export function formatSequenceScore(score: SequenceScore): string {
  const format = (counts: Record<Timing, number>): string => `${counts.in_time}/${counts.late}/${counts.missed}`;
  return [
    `${score.alerts} alerts for ${score.shocks} shocks`,
    `push ${format(score.push)}`,
    `silenced phone ${format(score.silenced)}`,
    `${score.too_high} too high`,
    `magnitude excess ${formatValue(score.magnitude_excess)}`,
    `${score.needless_area_km2} km² told needlessly`,
  ].join('; ');
}

function totalOf(scores: readonly SequenceScore[]) {
  const total = (valueOf: (score: SequenceScore) => number): number => sum(scores.map(valueOf));
  const timings = (of: 'push' | 'silenced'): Record<Timing, number> => ({
    in_time: total((score) => score[of].in_time),
    late: total((score) => score[of].late),
    missed: total((score) => score[of].missed),
  });
  return {
    sequences: scores.length,
    shocks: total((score) => score.shocks),
    alerts: total((score) => score.alerts),
    push: timings('push'),
    silenced: timings('silenced'),
    too_high: total((score) => score.too_high),
    magnitude_excess: roundOrNull(Math.max(...withoutNulls(scores.map((score) => score.magnitude_excess))), 1),
    needless_area_km2: total((score) => score.needless_area_km2),
  };
}
