import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { startBenchApi } from '../bench-api.ts';
import { openBenchStack, fsyncOf } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { findCompiledTree } from '../find-compiled-tree.ts';
import { reportFields } from '../report-fields.ts';
import { selectCases } from '../select-cases.ts';
import { compareCrowdLatency } from './compare-crowd-latency.ts';
import { CONCURRENT, measureCrowd, type CrowdResult } from './crowd.ts';
import { measureEmbeddedDemo } from './embedded-demo.ts';
import { measureHistoryQueries } from './history-queries.ts';

const PARTS = ['embedded', 'history', 'crowd'];
const DEVICES = 1000;
const EMBEDDED_LIMITS = {
  within_limit: { atLeast: 0.98, goal: 0.99 },
  storing_signatures: { atMost: 20_000, goal: referenceSignatures(1000) },
  extra_detecting_signatures: { atMost: referenceSignatures(1000) },
  extra_alert_signatures: { atMost: referenceSignatures(250) },
};
const HISTORY_LIMITS = {
  statistics_p99_signatures: { atMost: 1200, goal: referenceSignatures(50) },
  day_p99_signatures: { atMost: referenceSignatures(100) },
};
const CROWD_LIMITS = { p99_signatures: { atMost: 25_000, goal: referenceSignatures(200) } };
const CROWD_COSTS = { 'again.cpu_us': {}, 'distinct.cpu_us': {} };
const RELEASE_LIMITS = { p99_ratio_to_release: { atMost: 0.6 }, again_p99_ratio_to_release: { atMost: 0.6 } };
/** What 0.4.0 gained, against a release's rate for distinct URLs. Later releases have the same gains. */
const LIMITS_BEFORE_SHARING = {
  shared_ratio_to_release: { atLeast: 3 },
  distinct_ratio_to_release: { atLeast: 2 },
};

/** The result of one part of the bench. */
type PartReport = Partial<Report> & { readonly failures: readonly string[] };

export async function runApiBench(context: BenchContext): Promise<Report> {
  const { release } = context;
  const tree = release === undefined ? undefined : findCompiledTree(release);
  const cases = selectCases(PARTS, context.only);
  const calibration = Calibration.measure();
  const parts: PartReport[] = [];
  if (cases.includes('embedded')) parts.push(await measureEmbeddedDemo(context, calibration));
  if (cases.some((name) => name !== 'embedded'))
    parts.push(...(await runOnPostgres(context, cases, tree, calibration)));
  const failures = parts.flatMap((part) => part.failures);
  const report = mergeReports([
    { fields: { errors: failures.length, ...calibration.fields } },
    ...parts,
    { problems: unless(failures.length === 0, `${failures.length} requests failed, such as ${failures[0] ?? ''}`) },
  ]);
  const isAgainstSharing = release !== undefined && sharesQueries(release);
  const releaseLimits = { ...RELEASE_LIMITS, ...(!isAgainstSharing && LIMITS_BEFORE_SHARING) };
  const skipped = Object.keys({
    ...(!cases.includes('embedded') && EMBEDDED_LIMITS),
    ...(!cases.includes('history') && { ...HISTORY_LIMITS, readings: {} }),
    ...(!cases.includes('crowd') && { ...CROWD_LIMITS, ...CROWD_COSTS, ...releaseLimits }),
    ...(release === undefined && releaseLimits),
  });
  const information = { ...EMBEDDED_LIMITS, ...HISTORY_LIMITS, ...CROWD_LIMITS, ...releaseLimits };
  const classes = { correctness: { errors: {}, readings: {} }, regression: CROWD_COSTS, information };
  return reportFields(report, classes, skipped);
}

/** Every release before 0.4.0 calls itself 0.1.0. */
function sharesQueries(checkout: string): boolean {
  const manifest: unknown = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  return z.object({ version: z.string() }).parse(manifest).version !== '0.1.0';
}

async function runOnPostgres(
  context: BenchContext,
  cases: readonly string[],
  tree: string | undefined,
  calibration: Calibration,
): Promise<PartReport[]> {
  const { stop, progress, release } = context;
  const parts: PartReport[] = [];
  await using stack = await openBenchStack(context, { fsync: fsyncOf(context) });
  const { database } = stack;
  const fleet = createBenchFleet(DEVICES);
  await registerFleet(database, fleet, [], stop);
  await database.query('ANALYZE');
  const api = await startBenchApi(stack);
  if (cases.includes('history')) {
    parts.push(await measureHistoryQueries(api, database, fleet[0]?.id ?? '', context, calibration));
  }
  if (cases.includes('crowd')) {
    progress(`${CONCURRENT} requests at once`);
    const first = await measureCrowd(api);
    const again = await measureCrowd(api);
    const distinct = await measureCrowd(api, true);
    let earlier: Crowds['earlier'];
    if (tree !== undefined) {
      progress(`the release in ${release}`);
      const old = await startBenchApi(stack, { name: 'api-release', tree });
      // The better of two runs, so that JIT compilation does not count against the release.
      const measureTwice = async (isDistinct: boolean): Promise<CrowdResult> => {
        const [cold, warm] = [await measureCrowd(old, isDistinct), await measureCrowd(old, isDistinct)];
        return cold.perS > warm.perS ? cold : warm;
      };
      earlier = { same: await measureTwice(false), distinct: await measureTwice(true) };
    }
    parts.push(reportCrowd({ first, again, distinct, earlier }, calibration));
    if (tree !== undefined) parts.push(await compareCrowdLatency(stack, tree));
  }
  return parts;
}

interface Crowds {
  readonly first: CrowdResult;
  readonly again: CrowdResult;
  readonly distinct: CrowdResult;
  readonly earlier: { readonly same: CrowdResult; readonly distinct: CrowdResult } | undefined;
}

function reportCrowd({ first, again, distinct, earlier }: Crowds, calibration: Calibration): PartReport {
  const ratioOf = (own: CrowdResult, other: CrowdResult): number => round(own.perS / other.perS, 2);
  const ratio = earlier && ratioOf(first, earlier.same);
  const distinctRatio = earlier && ratioOf(distinct, earlier.distinct);
  const fieldsOf = ({ perS, p99Ms, cpuUs }: CrowdResult) => ({ per_s: Math.round(perS), p99_ms: p99Ms, cpu_us: cpuUs });
  const crowds = {
    first,
    again,
    distinct,
    ...(earlier && { release: earlier.same, release_distinct: earlier.distinct }),
  };
  return {
    fields: {
      requests: first.requests,
      concurrent: CONCURRENT,
      ...fieldsOf(first),
      p99_signatures: calibration.toSignatures(first.p99Ms),
      again: fieldsOf(again),
      distinct: fieldsOf(distinct),
      release: earlier === undefined ? null : fieldsOf(earlier.same),
      ratio_to_release: ratio ?? null,
      release_distinct: earlier === undefined ? null : fieldsOf(earlier.distinct),
      distinct_ratio_to_release: distinctRatio ?? null,
      shared_ratio_to_release: earlier === undefined ? null : ratioOf(first, earlier.distinct),
    },
    lines: Object.entries(crowds).map(
      ([name, crowd]) => `${name}: p50 ${crowd.p50Ms} ms, ${crowd.failures.length} errors`,
    ),
    failures: [...first.failures, ...again.failures, ...distinct.failures],
  };
}
