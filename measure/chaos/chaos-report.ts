/**
 * Result of one fault or pair in the `npm run chaos -- --json` output. Counts are readings, except in the `alerts`
 * fields.
 */
export interface FaultReport {
  readonly fault: string;
  readonly acknowledged: number;
  readonly stored: number;
  readonly lost: number;
  /** Readings counted twice in a rollup, or not at all. */
  readonly duplicated: number;
  readonly altered: number;
  /** Longest period without any acknowledgement over HTTP or over MQTT. */
  readonly unavailable_s: number;
  /** Time from the end of the fault until all readings were acknowledged and stored. */
  readonly recovered_s: number;
  readonly alerts: number;
  readonly alerts_missed: number;
  readonly alerts_doubled: number;
  /** Longest time from a probe reading to its transition, including time during which ingest was unavailable. */
  readonly slowest_alert_s: number;
  /** Other violated invariants. */
  readonly problems: readonly string[];
}

export interface ChaosReport {
  readonly faults: readonly FaultReport[];
  readonly lost: number;
  readonly duplicated: number;
  readonly altered: number;
  readonly alerts_missed: number;
  readonly alerts_doubled: number;
  readonly seed: number;
  /** Problems found by the final audit after the last fault. */
  readonly problems: readonly string[];
  /** Faults that cannot be injected on this machine, with the reason. */
  readonly skipped: Readonly<Record<string, string>>;
}

const TOTALS = ['lost', 'duplicated', 'altered', 'alerts_missed', 'alerts_doubled'] as const;

export function buildChaosReport(
  faults: readonly FaultReport[],
  seed: number,
  skipped: Readonly<Record<string, string>>,
  problems: readonly string[] = [],
): ChaosReport {
  const sum = (field: (typeof TOTALS)[number]): number => faults.reduce((total, fault) => total + fault[field], 0);
  return {
    faults,
    lost: sum('lost'),
    // Maximum, not sum: each audit covers the entire database, so later audits repeat earlier errors.
    duplicated: Math.max(0, ...faults.map(({ duplicated }) => duplicated)),
    altered: sum('altered'),
    alerts_missed: sum('alerts_missed'),
    alerts_doubled: sum('alerts_doubled'),
    seed,
    problems,
    skipped,
  };
}

/** A run passes only if it had load, lost nothing and reported no problems. */
export function isChaosRunPassed(report: ChaosReport): boolean {
  return (
    report.faults.length > 0 &&
    report.problems.length === 0 &&
    report.faults.every(
      ({ acknowledged, alerts, problems }) => acknowledged > 0 && alerts > 0 && problems.length === 0,
    ) &&
    TOTALS.every((field) => report[field] === 0)
  );
}

const COLUMNS = [
  'acknowledged',
  'stored',
  'lost',
  'duplicated',
  'altered',
  'alerts',
  'alerts_missed',
  'alerts_doubled',
] as const;

export function formatFaultTableHeader(): string {
  return `| fault | ${COLUMNS.join(' | ')} | slowest alert s | unavailable s | recovered s |\n|${' --- |'.repeat(COLUMNS.length + 4)}`;
}

export function formatFaultRow(report: FaultReport): string {
  const counts = COLUMNS.map((column) => report[column]).join(' | ');
  const row = `| ${report.fault} | ${counts} | ${report.slowest_alert_s} | ${report.unavailable_s} | ${report.recovered_s} |`;
  return [row, ...report.problems.map((problem) => `  problem: ${problem}`)].join('\n');
}
