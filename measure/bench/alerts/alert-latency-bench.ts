import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack, readLongestFsyncMs } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { WARM_UP_S, startAlertPipeline, type LatencyRun } from './alert-timer.ts';

const SECONDS = 20;
const CLASSES = {
  regression: { p50_ms: {}, acknowledged_p50_ms: {} },
  // The ratio equals 50 ms on the reference machine, which has 10 ms without PostgreSQL.
  information: { p99_ratio: { atMost: 5 }, p99_signatures_without_postgres: { atMost: referenceSignatures(50) } },
};

export async function runAlertLatency(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context);
  const timeAlerts = await startAlertPipeline(stack, stop);
  progress(`warming up for ${WARM_UP_S} s`);
  await timeAlerts(WARM_UP_S);
  progress(`timing alerts for ${SECONDS} s, with PostgreSQL`);
  const withPostgres = await timeAlerts(SECONDS);
  await stack.member('postgres').stop();
  progress(`the same for ${SECONDS} s, without PostgreSQL`);
  const withoutPostgres = await timeAlerts(SECONDS);

  const baselineMs = withoutPostgres.latencies.percentileMs(99);
  const { latencies, acknowledgements } = withPostgres;
  const fields = {
    readings_per_s: Math.round(Math.min(withPostgres.readingsPerS, withoutPostgres.readingsPerS)),
    p50_ms: latencies.percentileMs(50),
    p99_ms: latencies.percentileMs(99),
    p99_ms_without_postgres: baselineMs,
    acknowledged_p50_ms: acknowledgements.percentileMs(50),
    acknowledged_p99_ms: acknowledgements.percentileMs(99),
    fsync_longest_ms: await readLongestFsyncMs(stack.redis),
    p99_ratio: round(latencies.percentileMs(99) / baselineMs, 2),
    p99_signatures_without_postgres: calibration.toSignatures(baselineMs),
    ...calibration.fields,
  };
  const runs = mergeReports([
    reportRun('with PostgreSQL', withPostgres),
    reportRun('without PostgreSQL', withoutPostgres),
  ]);
  return reportFields({ ...runs, fields }, CLASSES);
}

function reportRun(name: string, { latencies, missing, rejected }: LatencyRun): Partial<Report> {
  return {
    lines: [`${name}: ${latencies.count} transitions, p50 ${latencies.percentileMs(50)} ms from the pack's sending`],
    problems: [
      ...unless(missing === 0, `${name}: ${missing} alerts were not received`),
      ...unless(latencies.count > 0, `${name}: nothing was measured`),
      ...[...rejected].map(([status, times]) => `${name}: ${times} packs got status ${status}`),
    ],
  };
}
