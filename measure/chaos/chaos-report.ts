import { NONE, withClasses } from '../../testbed/report/figures.ts';
import { sum } from '../../testbed/report/statistics.ts';
import { formatMarkdownRow, formatMarkdownTable } from '../../testbed/report/tables.ts';
import { unless } from '../../testbed/report/thresholds.ts';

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

const COLUMNS = [
  ...(['fault', 'acknowledged', 'stored', 'lost', 'duplicated', 'altered'] as const),
  ...(['alerts', 'alerts_missed', 'alerts_doubled', 'slowest_alert_s', 'unavailable_s', 'recovered_s'] as const),
];

export const NO_DAMAGE = { lost: NONE, duplicated: NONE, altered: NONE, alerts_missed: NONE, alerts_doubled: NONE };

export const FAULT_TABLE_HEADER = formatMarkdownTable(COLUMNS);

export function formatFaultRow(report: FaultReport): string {
  const row = formatMarkdownRow(COLUMNS.map((column) => report[column]));
  return [row, ...report.problems.map((problem) => `  problem: ${problem}`)].join('\n');
}

/**
 * A run passes only if it had load, lost nothing and reported no problems.
 * @param skipped faults that cannot be injected on this machine, with the reason
 * @param problems found by the final audit after the last fault
 */
export function buildChaosReport(
  faults: readonly FaultReport[],
  seed: number,
  skipped: Readonly<Record<string, string>>,
  problems: readonly string[] = [],
) {
  const totals = {
    lost: sum(faults.map((fault) => fault.lost)),
    // Maximum, not sum: each audit covers the entire database, so later audits repeat earlier errors.
    duplicated: Math.max(0, ...faults.map((fault) => fault.duplicated)),
    altered: sum(faults.map((fault) => fault.altered)),
    alerts_missed: sum(faults.map((fault) => fault.alerts_missed)),
    alerts_doubled: sum(faults.map((fault) => fault.alerts_doubled)),
  };
  const report = {
    fields: { faults, ...totals, seed, problems, skipped },
    lines: [FAULT_TABLE_HEADER, ...faults.map(formatFaultRow)],
    problems: [
      ...problems,
      ...unless(faults.length > 0, 'no fault was injected'),
      ...faults.flatMap(({ fault, acknowledged, alerts, problems: own }) =>
        [...own, ...unless(acknowledged > 0 && alerts > 0, 'no readings or alerts')].map((one) => `${fault}: ${one}`),
      ),
    ],
  };
  return withClasses(report, { correctness: NO_DAMAGE });
}
