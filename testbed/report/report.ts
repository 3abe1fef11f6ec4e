/** Starts each line on stderr that reports a problem. */
export const PROBLEM_PREFIX = 'Problem: ';

export interface Report<Fields extends object = Readonly<Record<string, unknown>>> {
  /** The output with `--json`. */
  readonly fields: Fields;
  /** The output without `--json`. */
  readonly lines: readonly string[];
  /** Missed targets and errors; the run passes if this is empty. */
  readonly problems: readonly string[];
}

export function mergeReports(reports: readonly Partial<Report>[]): Report {
  return {
    fields: Object.fromEntries(reports.flatMap(({ fields = {} }) => Object.entries(fields))),
    lines: reports.flatMap(({ lines = [] }) => lines),
    problems: reports.flatMap(({ problems = [] }) => problems),
  };
}

/** Prints the problems to stderr and the result to stdout. Returns the exit code. */
export function printReport({ fields, lines, problems }: Report<object>, json: boolean, stop?: AbortSignal): number {
  for (const problem of problems) console.error(`${PROBLEM_PREFIX}${problem}.`);
  console.log(json ? JSON.stringify(fields) : lines.join('\n'));
  if (stop?.aborted === true) return INTERRUPTED;
  return problems.length === 0 ? 0 : 1;
}

export const INTERRUPTED = 130;
