import type { RunSummary } from '../../../firmware-sim/report/summary.ts';

/**
 * Output of `npm run stress -- ingest --json`. Counts are requests, except that `by_code` counts readings for
 * legitimate packs.
 */
export interface IngestStressReport {
  readonly sensors: number;
  readonly honest_sent: number;
  readonly honest_accepted: number;
  readonly attacks_sent: number;
  readonly attacks_accepted: number;
  readonly unexpected: number;
  readonly by_code: Readonly<Record<string, number>>;
  /** Packs in the platform's statistics, which must equal those accepted. Omitted for an external platform. */
  readonly statistics?: number;
}

export function buildIngestStressReport(summary: RunSummary, statistics?: number): IngestStressReport {
  const { devices, honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected, by_code } = summary;
  return {
    ...{ sensors: devices, honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected, by_code },
    ...(statistics !== undefined && { statistics }),
  };
}

/** A run passes only if it had both load and attacks, and every response was as expected. */
export function isIngestStressPassed(report: IngestStressReport): boolean {
  const { honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected, statistics } = report;
  const wasTried = honest_sent > 0 && attacks_sent > 0;
  const isCounted = statistics === undefined || statistics === honest_accepted;
  return wasTried && honest_accepted === honest_sent && attacks_accepted === 0 && unexpected === 0 && isCounted;
}
