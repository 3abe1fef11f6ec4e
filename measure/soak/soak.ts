import { setTimeout as delay } from 'node:timers/promises';
import { Command, Option } from 'commander';
import { DATA_PLANE_SERVICES } from '../../contracts/services.ts';
import { openBenchFolder } from '../bench/bench-folder.ts';
import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { countUnstoredPacks } from '../chaos/audit/backlog.ts';
import type { ChaosComponentName } from '../chaos/stack/chaos-stack.ts';
import { ChaosRunner } from '../chaos/chaos-runner.ts';
import { InspectedProcess, type ProcessStatistics } from './inspected-process.ts';
import { formatLeakFindings, buildProcessLeakReport, type SoakReport } from './soak-report.ts';

const SHARD_COUNT = 16;
const WARM_UP_MS = 15_000;
const MEASURE_MS = 10_000;
const SAMPLE_INTERVAL_MS = 10_000;
/** Maximum storage backlog, in seconds of load. */
const MAX_BACKLOG_S = 5;
const INSPECTED: readonly ChaosComponentName[] = [...DATA_PLANE_SERVICES, 'worker-2'];
/** Raises the rate limits, because a few devices generate the load of many. */
const WITHOUT_LIMITS = { TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '100000', TELLTALE_INGEST_LIMIT_ADDRESS_PER_S: '100000' };
const INTERRUPTED = 130;

function parseOptions(argv: readonly string[]): { readonly minutes: number; readonly json: boolean } {
  const command = new Command('npm run soak --')
    .description('Runs the platform at half its capacity and checks for memory and resource leaks.')
    .option('--minutes <n>', 'how long (default: 10)', '10')
    .addOption(new Option('--json', 'print the result as JSON on the last line'));
  command.parse(argv);
  const { minutes, json } = command.opts<{ minutes: string; json?: boolean }>();
  if (!/^[1-9][0-9]{0,3}$/.test(minutes)) throw new CommandFailure('--minutes must be a whole number from 1 to 9999');
  return { minutes: Number(minutes), json: json === true };
}

/** Runs a platform at half its capacity and checks its processes for leaks. Only the result goes to stdout. */
await runMain(async () => {
  const { minutes, json } = parseOptions(process.argv);
  const settings = parseStackSettings(process.env);
  const stop = createShutdownSignal();
  await using guard = startOrphanProcessGuard();
  await using folder = await openBenchFolder(settings.TELLTALE_DEV_DIR);
  const context = { guard, folder: folder.path, stop, progress: console.error };
  await using matrix = await ChaosRunner.open(
    { random: Math.random, inspect: true, audited: false, ingest: WITHOUT_LIMITS },
    context,
  );
  const { stack, load } = matrix;

  console.error('measuring the maximum throughput of this machine');
  load.startEager();
  await delay(WARM_UP_MS);
  const before = load.ledger.packs;
  await delay(MEASURE_MS);
  const after = load.ledger.packs;
  await load.stop();
  await matrix.drain();

  // Rates are per device, because an MQTT receipt takes longer than an HTTP response.
  const halfRates = new Map(
    [...after].map(([device, packs]) => [device, ((packs - (before.get(device) ?? 0)) * 500) / MEASURE_MS]),
  );
  const packsPerS = sum(halfRates.values());
  console.error(`${Math.round(2 * packsPerS)} packs/s; half of it for ${minutes} minutes`);
  const inspected = new Map<string, InspectedProcess>();
  for (const name of INSPECTED) inspected.set(name, await InspectedProcess.connect(stack.inspectorPort(name)));
  using _inspectors = disposing([...inspected.values()]);
  const series = new Map<string, ProcessStatistics[]>(INSPECTED.map((name) => [name, []]));
  let highestBacklog = 0;
  load.startPaced(halfRates);
  const startedMs = performance.now();
  const packsBefore = sum(load.ledger.packs.values());
  while (performance.now() - startedMs < minutes * 60_000 && !stop.aborted) {
    await delay(SAMPLE_INTERVAL_MS);
    for (const [name, process] of inspected) series.get(name)?.push(await process.measure());
    const backlog = await stack.withRedis((redis) => countUnstoredPacks(redis, SHARD_COUNT));
    highestBacklog = Math.max(highestBacklog, backlog);
  }
  const acknowledged = sum(load.ledger.packs.values()) - packsBefore;
  const tookS = (performance.now() - startedMs) / 1000;
  await load.stop();
  const unfinished = await matrix.drain();
  if (stop.aborted) return INTERRUPTED;

  const processes = Object.fromEntries([...series].map(([name, samples]) => [name, buildProcessLeakReport(samples)]));
  const expected = Math.round(packsPerS * tookS);
  const report: SoakReport = {
    minutes,
    machine_per_s: Math.round(2 * packsPerS),
    packs_per_s: Math.round(packsPerS),
    acknowledged,
    highest_backlog: highestBacklog,
    processes,
    problems: [
      ...Object.entries(processes).flatMap(([name, process]) => formatLeakFindings(name, process)),
      ...(acknowledged < 0.98 * expected ? [`${acknowledged} packs acknowledged of ${expected} that were due`] : []),
      ...(highestBacklog > packsPerS * MAX_BACKLOG_S ? [`${highestBacklog} packs waited to be stored`] : []),
      ...unfinished,
      ...stack.takeProblems(),
    ],
  };
  for (const problem of report.problems) console.error(`Problem: ${problem}.`);
  console.log(json ? JSON.stringify(report) : formatReport(report));
  return report.problems.length === 0 ? 0 : 1;
});

function sum(values: Iterable<number>): number {
  return [...values].reduce((total, value) => total + value, 0);
}

/** Inspectors must be closed, because a process with one attached does not exit. */
function disposing(all: readonly Disposable[]): Disposable {
  return { [Symbol.dispose]: () => all.forEach((each) => each[Symbol.dispose]()) };
}

function formatReport({ minutes, packs_per_s: rate, highest_backlog: backlog, processes }: SoakReport): string {
  const rows = Object.entries(processes).map(
    ([name, { heap_second_quarter: before, heap_last_quarter: after, growth }]) => {
      const mb = (bytes: number): string => (bytes / 1e6).toFixed(1);
      return `${name.padEnd(12)} ${mb(before)} MB in the second quarter, ${mb(after)} MB in the last: ${growth}`;
    },
  );
  return [`${rate} packs/s for ${minutes} minutes, at most ${backlog} packs waiting to be stored`, ...rows].join('\n');
}
