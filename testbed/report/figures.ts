import { mergeReports, type FigureClass, type Report } from './report.ts';
import { atLeast, atMost } from './thresholds.ts';

interface Limit {
  readonly atMost?: number;
  /** Also says that a higher value is better. */
  readonly atLeast?: number;
  /** Printed, and never checked. */
  readonly goal?: number;
}

interface HardLimit extends Limit {
  /** For a time that users are promised: the share by which it may exceed `atMost` with only a warning. */
  readonly margin?: number;
}

/** The figures of a run by their class, each with its limit. `{}` declares one that has none, or a check of its own. */
export interface FigureClasses<Name extends string> {
  /** Fails the run beyond its limit. */
  readonly correctness?: Readonly<Partial<Record<Name, HardLimit>>>;
  /** Warns beyond its limit, and fails only beside a release. Its name is its path in the JSON, with dots. */
  readonly regression?: Readonly<Partial<Record<Name, Limit>>>;
  /** Warns beyond its limit. A figure that is not declared has this class too. */
  readonly information?: Readonly<Partial<Record<Name, Limit>>>;
}

export const NONE = { atMost: 0 };

const CLASSES: readonly FigureClass[] = ['correctness', 'regression', 'information'];

/**
 * Judges figures by their classes, for `mergeReports`. A figure of any class that is null or not finite fails the run.
 * @param skipped the figures that the run's options leave out
 */
export function checkFigures<Name extends string>(
  figures: Readonly<Record<NoInfer<Name>, number | null>>,
  classes: FigureClasses<Name>,
  skipped: readonly string[] = [],
): Report {
  const reports = CLASSES.flatMap((figureClass) => {
    const limits = Object.entries(classes[figureClass] ?? {}) as [Name, HardLimit][];
    return limits.map(([name, limit]) => {
      const { goal } = limit;
      const isHigherBetter = limit.atLeast !== undefined;
      const declared = [{ name, class: figureClass, limit: limit.atMost ?? limit.atLeast, goal, isHigherBetter }];
      if (skipped.includes(name)) return { declared };
      return { declared, ...judge(name, figures[name], figureClass, limit) };
    });
  });
  return mergeReports(reports);
}

/** Adds the judgement of a report's own fields. */
export function withClasses<Name extends string>(
  report: Partial<Report> & { readonly fields: Readonly<Record<NoInfer<Name>, number | null>> },
  classes: FigureClasses<Name>,
  skipped?: readonly string[],
): Report {
  return mergeReports([report, checkFigures<Name>(report.fields, classes, skipped)]);
}

function judge(name: string, value: number | null, figureClass: FigureClass, limit: HardLimit): Partial<Report> {
  if (value === null || !Number.isFinite(value)) return { problems: [`${name} was not measured`] };
  const { atMost: highest = Infinity, atLeast: lowest = -Infinity, margin = 0, goal } = limit;
  const failsAbove = highest * (1 + margin);
  const terms: string[] = [figureClass];
  if (limit.atLeast !== undefined) terms.push(`at least ${lowest}`);
  if (limit.atMost !== undefined) terms.push(`at most ${highest}`);
  if (margin > 0) terms.push(`margin ${Math.round(100 * margin)} %`);
  if (goal !== undefined) terms.push(`goal ${goal}`);
  const lines = [`${name}: ${value} (${terms.join('; ')})`];
  const checkUpTo = (bound: number) => [...atLeast(name, value, lowest), ...atMost(name, value, bound)];
  const problems = figureClass === 'correctness' ? checkUpTo(failsAbove) : [];
  return { lines, problems, warnings: problems.length > 0 ? [] : checkUpTo(highest) };
}
