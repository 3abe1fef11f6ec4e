import type { Report } from '../../testbed/report/report.ts';
import { mapValues, round } from '../../testbed/report/statistics.ts';
import { alignColumns } from '../../testbed/report/tables.ts';

/** How much worse than the release a figure may be. measure/README.md derives it from a release against itself. */
const MARGIN = 0.15;

/** In the order of their turns. `control` is a second copy of the release, whose difference from the first is noise. */
export const CONTENDERS = ['current', 'release', 'control'] as const;
export type Contender = (typeof CONTENDERS)[number];

export type Sample = Readonly<Record<Contender, number>> & { readonly isHigherBetter?: boolean };

export interface AlternatingRun {
  readonly samples: Readonly<Record<string, Sample>>;
  /** What went wrong, by the name of the figure or check. */
  readonly faults: Readonly<Record<string, string>>;
}

type Comparison = ReturnType<typeof compare>;

/** A `ratio` above 1 is worse than the release, whichever way the figure points. */
function compare({ current, release, control, isHigherBetter }: Sample) {
  const baseline = Math.sqrt(release * control);
  const ratio = round(isHigherBetter ? baseline / current : current / baseline, 3);
  const noise = round(Math.max(release / control, control / release) - 1, 3);
  return { current: round(current, 3), release: round(baseline, 3), ratio, noise, margin: Math.max(MARGIN, noise) };
}

const isWorse = ({ ratio, margin }: Comparison): boolean => ratio > 1 + margin;

function decideVerdict(runs: readonly Comparison[]): 'passed' | 'failed' | 'inconclusive' {
  const worse = runs.filter(isWorse).length;
  if (worse > 1) return 'failed';
  return worse === 0 && runs.some(({ noise }) => noise <= MARGIN) ? 'passed' : 'inconclusive';
}

/**
 * Fails at once for a fault or a missing figure, and for a regression if a second run confirms it.
 * @param measure starts new processes each time. The second call names the figures that are in doubt.
 */
export async function judgeRegressions(
  measure: (doubtful?: readonly string[]) => Promise<AlternatingRun>,
  progress: (line: string) => void,
): Promise<Report> {
  const figures: Record<string, Comparison[]> = {};
  const faults: Record<string, string> = {};
  const record = (run: AlternatingRun, names: readonly string[]): void => {
    Object.assign(faults, run.faults);
    for (const name of names) {
      const sample = run.samples[name];
      const isMeasured = sample && CONTENDERS.every((each) => sample[each] > 0 && Number.isFinite(sample[each]));
      if (isMeasured) (figures[name] ??= []).push(compare(sample));
      else faults[name] = `${name} was not measured`;
    }
  };
  const namesThat = (verdict: ReturnType<typeof decideVerdict>): string[] =>
    Object.entries(figures).flatMap(([name, runs]) => (decideVerdict(runs) === verdict ? name : []));

  const first = await measure();
  record(first, Object.keys(first.samples));
  const doubtful = namesThat('inconclusive');
  if (doubtful.length > 0 && Object.keys(faults).length === 0) {
    progress(`measuring again: ${doubtful.join(', ')}`);
    record(await measure(doubtful), doubtful);
  }
  const regressed = namesThat('failed');
  const inconclusive = namesThat('inconclusive');
  const describe = (name: string) =>
    figures[name]?.map(({ ratio, noise }) => `${ratio} (noise ${noise})`).join(', then ');
  return {
    fields: {
      failed: [...Object.keys(faults), ...regressed],
      inconclusive,
      figures: mapValues(figures, (runs) => ({ verdict: decideVerdict(runs), runs })),
    },
    lines: formatTable(figures),
    problems: [...Object.values(faults), ...regressed.map((name) => `${name} has regressed: ratio ${describe(name)}`)],
    warnings: inconclusive.map((name) => `${name} is inconclusive: ratio ${describe(name)}`),
    declared: Object.entries(first.samples).map(([name, { isHigherBetter = false }]) => ({
      name,
      class: 'regression',
      isHigherBetter,
    })),
  };
}

function formatTable(figures: Readonly<Record<string, readonly Comparison[]>>): string[] {
  const columns = ['current', 'release', 'ratio', 'noise', 'margin'] as const;
  const rows = Object.entries(figures).flatMap(([name, runs]) =>
    runs.map((run) => [name, ...columns.map((column) => run[column].toFixed(2)), decideVerdict(runs)]),
  );
  return alignColumns([['', ...columns, 'verdict'], ...rows]);
}

export function sampleOf(valueOf: (contender: Contender) => number): Sample {
  return { release: valueOf('release'), current: valueOf('current'), control: valueOf('control') };
}
