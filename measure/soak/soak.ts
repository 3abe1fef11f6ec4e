import { setTimeout as delay } from 'node:timers/promises';
import { Command } from 'commander';
import { DEFAULT_SHARD_COUNT } from '../../contracts/redis/shard.ts';
import { runMain } from '../../runtime/process/failure.ts';
import { countFlag, parseFlags } from '../../testbed/report/flags.ts';
import type { Report } from '../../testbed/report/report.ts';
import { runMeasurement, type MeasurementContext } from '../../testbed/report/run-measurement.ts';
import { sum } from '../../testbed/report/statistics.ts';
import { atMost, unless } from '../../testbed/report/thresholds.ts';
import { countUnstoredPacks } from '../chaos/audit/backlog.ts';
import { ChaosRunner } from '../chaos/chaos-runner.ts';
import type { ChaosComponentName } from '../chaos/chaos-stack.ts';
import { InspectedProcess, type ProcessStatistics } from './inspected-process.ts';
import { formatLeakFindings, buildProcessLeakReport } from './soak-report.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

const WARM_UP_MS = 15_000;
const MEASURE_MS = 10_000;
const SAMPLE_INTERVAL_MS = 10_000;
/** Maximum storage backlog, in seconds of load. */
const MAX_BACKLOG_S = 5;
const INSPECTED: readonly ChaosComponentName[] = [...DATA_PLANE_SERVICES, 'worker-2'];
/** Raises the rate limits, because a few devices generate the load of many. */
const WITHOUT_LIMITS = { TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '100000', TELLTALE_INGEST_LIMIT_ADDRESS_PER_S: '100000' };
/** The broadcaster retains recent transitions. Its default window would fill throughout the run, like a leak. */
const SMALL_WINDOW = { TELLTALE_BROADCASTER_WINDOW_COUNT: '50' };

await runMain(() => {
  const command = new Command('npm run soak --').description(
    'Runs the platform at half its capacity and checks for memory and resource leaks.',
  );
  const { minutes, json } = parseFlags(command, { minutes: countFlag('how long', 10, 9999) }, process.argv);
  return runMeasurement({ json }, (context) => runSoak(minutes, context));
});

async function runSoak(minutes: number, context: MeasurementContext): Promise<Report> {
  const { stop } = context;
  await using matrix = await ChaosRunner.open(
    { random: Math.random, inspect: true, audited: false, ingest: { ...WITHOUT_LIMITS, ...SMALL_WINDOW } },
    context,
  );
  const { stack, load } = matrix;

  console.error('measuring the maximum throughput of this machine');
  load.startEager();
  await delay(WARM_UP_MS);
  const before = new Map(load.ledger.packs);
  await delay(MEASURE_MS);
  const after = new Map(load.ledger.packs);
  await load.stop();
  await matrix.drain();

  // Rates are per device, because an MQTT receipt takes longer than an HTTP response.
  const halfRates = new Map(
    [...after].map(([device, packs]) => [device, ((packs - (before.get(device) ?? 0)) * 500) / MEASURE_MS]),
  );
  const packsPerS = sum(halfRates.values());
  console.error(`${Math.round(2 * packsPerS)} packs/s; half of it for ${minutes} minutes`);
  const inspected = new Map<string, InspectedProcess>();
  for (const name of INSPECTED)
    inspected.set(name, await InspectedProcess.connect(stack.inspectorPorts.get(name) ?? 0));
  using _inspectors = disposing([...inspected.values()]);
  const series = new Map<string, ProcessStatistics[]>(INSPECTED.map((name) => [name, []]));
  let highestBacklog = 0;
  load.startPaced(halfRates);
  const startedMs = performance.now();
  const packsBefore = sum(load.ledger.packs.values());
  while (performance.now() - startedMs < minutes * 60_000 && !stop.aborted) {
    await delay(SAMPLE_INTERVAL_MS);
    for (const [name, process] of inspected) series.get(name)?.push(await process.measure());
    const backlog = await stack.withRedis((redis) => countUnstoredPacks(redis, DEFAULT_SHARD_COUNT));
    highestBacklog = Math.max(highestBacklog, backlog);
  }
  const acknowledged = sum(load.ledger.packs.values()) - packsBefore;
  const tookS = (performance.now() - startedMs) / 1000;
  await load.stop();
  const unfinished = await matrix.drain();
  stop.throwIfAborted();

  const processes = Object.fromEntries([...series].map(([name, samples]) => [name, buildProcessLeakReport(samples)]));
  const expected = Math.round(packsPerS * tookS);
  const problems = [
    ...Object.entries(processes).flatMap(([name, process]) => formatLeakFindings(name, process)),
    ...unless(acknowledged >= 0.98 * expected, `${acknowledged} packs acknowledged of ${expected} that were due`),
    ...atMost('highest_backlog', highestBacklog, packsPerS * MAX_BACKLOG_S),
    ...unfinished,
    ...stack.takeProblems(),
  ];
  const rates = { machine_per_s: Math.round(2 * packsPerS), packs_per_s: Math.round(packsPerS) };
  const mb = (bytes: number): string => (bytes / 1e6).toFixed(1);
  return {
    fields: { minutes, ...rates, acknowledged, highest_backlog: highestBacklog, processes, problems },
    lines: [
      `${rates.packs_per_s} packs/s for ${minutes} minutes, at most ${highestBacklog} packs waiting to be stored`,
      ...Object.entries(processes).map(
        ([name, { heap_second_quarter: second, heap_last_quarter: last, growth }]) =>
          `${name.padEnd(12)} ${mb(second)} MB in the second quarter, ${mb(last)} MB in the last: ${growth}`,
      ),
    ],
    problems,
  };
}

/** Inspectors must be closed, because a process with one attached does not exit. */
function disposing(all: readonly Disposable[]): Disposable {
  return { [Symbol.dispose]: () => all.forEach((each) => each[Symbol.dispose]()) };
}
