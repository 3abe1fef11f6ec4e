import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { readRules } from '../../../cli/rules-file.ts';
import { watchAlerts } from '../../../tests/support/gateway-site.ts';
import { Registry } from '../../../tests/support/registry.ts';
import { SHAKE_RECORDINGS } from '../../../tests/support/shake-stations.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { startBenchApi } from '../bench-api-process.ts';
import { startBenchService } from '../bench-service-process.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { Calibration } from '../calibration.ts';
import { startBenchIngest } from '../load/bench-ingest-process.ts';
import { waitForRegistryVersion } from '../load/until-projected.ts';
import { connectBenchDatabase, createBenchDatabase, openBenchPostgres } from '../private-database.ts';
import { openTemporaryRedis } from '../private-redis.ts';
import { measureDetectionDelay } from './detection-delay.ts';
import { measureFootprint } from './footprint.ts';
import type { GatewayScenario, GatewayStage } from './gateway-stage.ts';
import { measureOutage } from './outage.ts';

const SMOKE_RULE = {
  ...{ kind: 'threshold', id: 'smoke', headline: 'Smoke', scope: { metrics: ['smoke'] } },
  ...{ severity: 'Extreme', when: 'above', limit: 0.5, clear_limit: 0.5 },
};

export const gatewayBench: Bench = {
  name: 'gateway',
  description:
    "a gateway's memory and CPU, its delay of an earthquake warning, and its recovery from a three-day outage",
  run: async (context) => {
    const recordings = context.data ?? SHAKE_RECORDINGS;
    const detection: GatewayScenario = existsSync(recordings)
      ? (stage) => measureDetectionDelay(stage, recordings)
      : () =>
          Promise.resolve({ fields: {}, lines: [`Detection: skipped, no recordings in ${recordings}`], problems: [] });
    const scenarios = Object.entries({ detection, footprint: measureFootprint, outage: measureOutage });
    const loadBefore = loadavg()[0] ?? 0;
    const reports: Report[] = [];
    await withStage(context, async (stage) => {
      for (const [name, measure] of scenarios.filter(([each]) => each.includes(context.only ?? ''))) {
        context.progress(`Measuring ${name}…`);
        reports.push(await measure(stage));
      }
    });
    const load = [loadBefore, loadavg()[0] ?? 0].map((each) => Number(each.toFixed(1)));
    const cores = availableParallelism();
    const line = `Load average ${load.join(' before, ')} after, on ${cores} cores`;
    return mergeReports([...reports, { fields: { cores, load_average: load }, lines: [line] }]);
  },
};

async function withStage(context: BenchContext, use: (stage: GatewayStage) => Promise<void>): Promise<void> {
  const { folder, guard, stop } = context;
  const calibration = Calibration.measure();
  await using redis = await openTemporaryRedis(join(folder, 'redis'), 'always', guard);
  await using cluster = await openBenchPostgres(context);
  const urls = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'gateway') };
  const database = connectBenchDatabase(urls.databaseUrl);
  try {
    const rulesPath = join(folder, 'rules.json');
    await writeFile(rulesPath, JSON.stringify([SMOKE_RULE]));
    const rules = [...readRules('deploy/rules/earthquake.json'), ...readRules(rulesPath)];
    const version = await new Registry(database).applyRules(rules);
    await using worker = await startBenchService({ name: 'worker', stores: urls, folder, guard });
    await worker.untilReady();
    await waitForRegistryVersion(redis.client, version, stop);
    await using ingest = await startBenchIngest(redis.url, folder, guard);
    await using api = await startBenchApi(urls, database, folder, guard);
    using alerts = await watchAlerts(redis.url);
    await use({
      ...{ folder, guard, stop, calibration, redisUrl: redis.url, alerts: alerts.raised },
      stores: { database, redis: redis.client },
      consoleUrl: `http://127.0.0.1:${api.port}`,
      ingestUrl: `http://127.0.0.1:${ingest.port}`,
    });
  } finally {
    await database.end();
  }
}
