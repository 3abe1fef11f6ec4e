export interface RunCounts {
  readonly accepted: number;
  /** Distinct acknowledged (device, metric, time) keys found in the database. */
  readonly stored: number;
  /** Acknowledged readings whose key had been acknowledged before. */
  readonly duplicates: number;
  readonly rejected: number;
  /** Transitions that raised an alert. */
  readonly alerts: number;
  /** Alert frames that a WebSocket client received. */
  readonly delivered: number;
  /** Acknowledged keys that are not in the database. */
  readonly lost: number;
}

/** The last line of `npm start -- --json`. */
export interface RunSummary extends RunCounts {
  /** Single-use sign-in link for the console. */
  readonly console: string;
  /** Seconds from the start of the command until the console responded. */
  readonly console_ready_s: number;
}

export interface RunExpectations {
  /** Whether the run lasted long enough that readings must have been accepted. */
  readonly readings: boolean;
  /** Whether the run lasted long enough that its simulated earthquake must have raised an alert. */
  readonly alerts: boolean;
}

export function findRunProblems(summary: RunCounts, expected: RunExpectations): readonly string[] {
  const problems: string[] = [];
  if (summary.lost > 0) problems.push(`${summary.lost} acknowledged readings are not in the database`);
  if (summary.stored + summary.duplicates !== summary.accepted) {
    problems.push(`stored ${summary.stored} + duplicates ${summary.duplicates} is not accepted ${summary.accepted}`);
  }
  if (expected.readings && summary.accepted === 0) problems.push('no reading was accepted');
  if (expected.alerts && summary.alerts === 0) problems.push('the quake raised no alert');
  if (expected.alerts && summary.delivered === 0) problems.push('no alert reached the WebSocket client');
  return problems;
}
