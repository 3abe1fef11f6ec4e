import type { Report } from '../../../testbed/report/report.ts';
import { mapValues, round, sum } from '../../../testbed/report/statistics.ts';
import { reportFields } from '../report-fields.ts';
import type { IngestMeasurement } from './benched-ingest.ts';

export interface IngestResults {
  readonly always: IngestMeasurement;
  readonly everysec: IngestMeasurement;
  readonly verifyPerS: number;
  /** CPU time per signature verification, in microseconds. */
  readonly signatureUs: number;
  readonly cores: number;
}

const CLASSES = {
  regression: { 'us_per_message.event_loop': {}, 'us_per_message.verification': {}, 'us_per_message.redis': {} },
  // Fractions of one core's verification rate. Ingest, Redis and the load generator share the machine.
  information: { ratio: { atLeast: 0.3, goal: 0.5 }, ratio_everysec: { atLeast: 0.3, goal: 0.6 } },
};

export function buildIngestBenchReport(results: IngestResults): Report {
  const { always, everysec, verifyPerS, signatureUs, cores } = results;
  const { cost } = always;
  // Theoretical ratio if all cores were fully used by this bench.
  const possible = (cores * signatureUs) / sum(Object.values(cost));
  const fields = {
    accepted_per_s: Math.round(always.acceptedPerS),
    p50_ms: round(always.p50Ms, 3),
    p99_ms: round(always.p99Ms, 3),
    ratio: round(always.acceptedPerS / verifyPerS, 3),
    accepted_per_s_everysec: Math.round(everysec.acceptedPerS),
    ratio_everysec: round(everysec.acceptedPerS / verifyPerS, 3),
    verify_per_s_one_core: Math.round(verifyPerS),
    us_per_message: mapValues(cost, Math.round),
    us_per_signature: Math.round(signatureUs),
    ratio_possible: round(possible, 3),
  };
  const lines = [
    `always, window by window: ${always.windowsPerS.map(Math.round).join(', ')} a second`,
    `everysec, the same: ${everysec.windowsPerS.map(Math.round).join(', ')} a second`,
    `everysec: p50 ${everysec.p50Ms.toFixed(2)} ms, p99 ${everysec.p99Ms.toFixed(2)} ms`,
  ];
  const problems = [...problemsOf('appendfsync always', always), ...problemsOf('appendfsync everysec', everysec)];
  return reportFields({ fields, lines, problems }, CLASSES);
}

function problemsOf(name: string, run: IngestMeasurement): string[] {
  const problems = [...run.failures].map(
    ([reason, count]) => `${name}: ${count} requests were not accepted: ${reason}`,
  );
  if (run.entries !== run.accepted) {
    problems.push(`${name}: ${run.accepted} requests were accepted and the streams have ${run.entries} entries`);
  }
  return problems;
}
