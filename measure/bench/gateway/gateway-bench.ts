import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { readRules } from '../../../cli/rules-file.ts';
import { watchAlerts } from '../../../testbed/stack/gateway-site.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { SHAKE_RECORDINGS } from './shake-stations.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration } from '../calibration.ts';
import { selectCases } from '../select-cases.ts';
import { measureBatches } from './batches.ts';
import { measureDetectionDelay } from './detection-delay.ts';
import { measureFootprint } from './footprint.ts';
import type { GatewayScenario, GatewayStage } from './gateway-stage.ts';
import { measureOutage } from './outage.ts';

const SMOKE_RULE = {
  kind: 'threshold',
  id: 'smoke',
  headline: 'Smoke',
  scope: { metrics: ['smoke'] },
  severity: 'Extreme',
  when: 'above',
  limit: 0.5,
  clear_limit: 0.5,
};

export async function runGatewayBench(context: BenchContext): Promise<Report> {
  const recordings = context.data ?? SHAKE_RECORDINGS;
  const detection: GatewayScenario = existsSync(recordings)
    ? (stage) => measureDetectionDelay(stage, recordings)
    : () =>
        Promise.resolve({ fields: {}, lines: [`Detection: skipped, no recordings in ${recordings}`], problems: [] });
  const scenarios = { detection, footprint: measureFootprint, outage: measureOutage, batches: measureBatches };
  const selected = selectCases(Object.keys(scenarios), context.only);
  const loadBefore = loadavg()[0] ?? 0;
  const reports: Report[] = [];
  await withStage(context, async (stage) => {
    for (const [name, measure] of Object.entries(scenarios).filter(([each]) => selected.includes(each))) {
      context.progress(`Measuring ${name}…`);
      reports.push(await measure(stage));
    }
  });
  const load = [loadBefore, loadavg()[0] ?? 0].map((each) => Number(each.toFixed(1)));
  const cores = availableParallelism();
  const line = `Load average ${load.join(' before, ')} after, on ${cores} cores`;
  return mergeReports([...reports, { fields: { cores, load_average: load }, lines: [line] }]);
}

export async function withStage<T>(context: BenchContext, use: (stage: GatewayStage) => Promise<T>): Promise<T> {
  const { folder, guard, stop } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context);
  const { database, redis, urls } = stack;
  const rulesPath = join(folder, 'rules.json');
  await writeFile(rulesPath, JSON.stringify([SMOKE_RULE]));
  const rules = [...readRules('deploy/rules/earthquake.json'), ...readRules(rulesPath)];
  const { ingest } = await startPipeline(stack, await new Registry(database).applyRules(rules), stop);
  const api = await stack.start('api');
  using alerts = await watchAlerts(urls.redisUrl);
  return await use({
    folder,
    guard,
    stop,
    calibration,
    redisUrl: urls.redisUrl,
    alerts: alerts.raised,
    stores: { database, redis },
    consoleUrl: api.url,
    ingestUrl: ingest.url,
  });
}
