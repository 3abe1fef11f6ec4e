/** Starts each line on stderr that reports a problem. */
export const PROBLEM_PREFIX = 'Problem: ';
export const WARNING_PREFIX = 'Warning: ';

export type FigureClass = 'correctness' | 'regression' | 'information';

interface DeclaredFigure {
  readonly name: string;
  readonly class: FigureClass;
  readonly limit?: number | undefined;
  readonly goal?: number | undefined;
  readonly isHigherBetter: boolean;
}

export interface Report<Fields extends object = Readonly<Record<string, unknown>>> {
  /** The output with `--json`. */
  readonly fields: Fields;
  /** The output without `--json`. */
  readonly lines: readonly string[];
  /** Wrong outcomes and confirmed regressions; the run passes if this is empty. */
  readonly problems: readonly string[];
  /** Missed limits that noise can explain. They fail the run only with `--strict`. */
  readonly warnings?: readonly string[];
  /** Set by `checkFigures`. */
  readonly declared?: readonly DeclaredFigure[];
}

export function mergeReports(reports: readonly Partial<Report>[]): Report {
  return {
    fields: Object.fromEntries(reports.flatMap(({ fields = {} }) => Object.entries(fields))),
    lines: reports.flatMap(({ lines = [] }) => lines),
    problems: reports.flatMap(({ problems = [] }) => problems),
    warnings: reports.flatMap(({ warnings = [] }) => warnings),
    declared: reports.flatMap(({ declared = [] }) => declared),
  };
}

/** Adds the warnings, and the figures' classes, limits and goals, to the fields. If `isStrict`, warnings are problems. */
export function finishReport(report: Report<object>, isStrict = false): Report {
  const { fields, lines, problems, warnings = [], declared } = report;
  const verdict = isStrict ? { problems: [...problems, ...warnings] } : { problems, warnings };
  return { fields: { ...fields, ...(declared && describeFigures(fields, declared)), warnings }, lines, ...verdict };
}

function describeFigures(fields: object, declared: readonly DeclaredFigure[]) {
  const byName = (key: keyof DeclaredFigure) => Object.fromEntries(declared.map((each) => [each.name, each[key]]));
  const numbers = Object.entries(fields).filter(([, value]) => typeof value === 'number');
  return {
    limits: byName('limit'),
    goal: byName('goal'),
    class: { ...Object.fromEntries(numbers.map(([name]) => [name, 'information'])), ...byName('class') },
    higher_is_better: declared.filter(({ isHigherBetter }) => isHigherBetter).map(({ name }) => name),
  };
}

/** Prints the warnings and problems to stderr, and the result to stdout. Returns the exit code. */
export function printReport(report: Report<object>, json: boolean, stop?: AbortSignal): number {
  const { fields, lines, problems, warnings = [] } = report;
  for (const warning of warnings) console.error(`${WARNING_PREFIX}${warning}.`);
  for (const problem of problems) console.error(`${PROBLEM_PREFIX}${problem}.`);
  console.log(json ? JSON.stringify(fields) : lines.join('\n'));
  if (stop?.aborted === true) return INTERRUPTED;
  return problems.length === 0 ? 0 : 1;
}

export const INTERRUPTED = 130;
