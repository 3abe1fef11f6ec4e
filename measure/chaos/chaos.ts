import { openBenchFolder } from '../bench/bench-folder.ts';
import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { uniformAt } from '../../firmware-sim/random.ts';
import { parseChaosOptions } from './chaos-options.ts';
import {
  formatFaultRow,
  formatFaultTableHeader,
  isChaosRunPassed,
  buildChaosReport,
  type FaultReport,
} from './chaos-report.ts';
import { formatFailoverReport, isFailoverSafe, measureFailover } from './failover/measure-failover.ts';
import { simulatePowerCut, formatPowerCutReport } from './power-cut/cut-power.ts';
import type { Fault } from './faults/fault.ts';
import { FAULTS, KILL_FAULTS } from './faults/faults.ts';
import { runNotifierFaults, NOTIFIER_FAULTS } from './notifier/notifier-faults.ts';
import { FAULT_DURATIONS, ChaosRunner, QUICK_FAULT_DURATIONS } from './chaos-runner.ts';

const PAIRS = 8;
const INTERRUPTED = 130;

/** Injects faults into a platform under load and counts the losses. Only the result goes to stdout. */
await runMain(async () => {
  const options = parseChaosOptions(process.argv);
  const settings = parseStackSettings(process.env);
  const stop = createShutdownSignal();
  let drawn = 0;
  const random = () => uniformAt(options.seed, (drawn += 1));
  await using guard = startOrphanProcessGuard();
  await using folder = await openBenchFolder(settings.TELLTALE_DEV_DIR);
  const durations = options.quick ? QUICK_FAULT_DURATIONS : FAULT_DURATIONS;
  const context = { guard, folder: folder.path, stop, progress: console.error };
  if (options.powerCut !== undefined) {
    const cut = await simulatePowerCut({ fsync: options.powerCut, isQuick: options.quick }, random, context);
    console.log(options.json ? JSON.stringify(cut) : formatPowerCutReport(cut));
    return cut.acknowledged > 0 && (cut.fsync !== 'always' || cut.lost === 0) ? 0 : 1;
  }
  if (options.failover !== undefined) {
    const failover = await measureFailover(options.failover, random, context);
    console.log(options.json ? JSON.stringify(failover) : formatFailoverReport(failover));
    return isFailoverSafe(failover) ? 0 : 1;
  }
  const cluster = options.cluster ? { waitReplicas: 1 } : undefined;
  const notifierFaults = options.embedded || options.cluster ? [] : NOTIFIER_FAULTS.map(({ name }) => name);
  const others = notifierFaults.filter((name) => options.only?.includes(name) ?? true);
  if (options.only !== undefined && others.length === options.only.length) {
    const reports = await runNotifierFaults(others, durations, context);
    const report = buildChaosReport(reports, options.seed, {});
    console.log(
      options.json ? JSON.stringify(report) : [formatFaultTableHeader(), ...reports.map(formatFaultRow)].join('\n'),
    );
    return isChaosRunPassed(report) ? 0 : 1;
  }
  await using matrix = await ChaosRunner.open({ durations, random, embedded: options.embedded, cluster }, context);

  const skipped: Record<string, string> = {};
  const wanted = (options.embedded ? KILL_FAULTS : FAULTS).filter(({ name }) => options.only?.includes(name) ?? true);
  const possible = wanted.filter((fault) => {
    const reason = matrix.impossible(fault);
    if (reason !== undefined) skipped[fault.name] = reason;
    return reason === undefined;
  });
  const alone = options.only === undefined ? possible.map((fault) => [fault]) : [possible];
  const pairs = options.quick || options.embedded || options.only !== undefined ? [] : choosePairs(possible, random);
  const reports: FaultReport[] = [];
  console.error(formatFaultTableHeader());
  for (const faults of [...alone, ...pairs]) {
    if (stop.aborted) return INTERRUPTED;
    const report = await matrix.run(faults);
    reports.push(report);
    console.error(formatFaultRow(report));
  }
  const problems = await matrix.finish();
  for (const problem of problems) console.error(`Problem: ${problem}.`);
  for (const report of await runNotifierFaults(others, durations, context)) {
    reports.push(report);
    console.error(formatFaultRow(report));
  }
  const report = buildChaosReport(reports, options.seed, skipped, problems);
  for (const [fault, reason] of Object.entries(skipped)) console.error(`not staged: ${fault}: ${reason}`);
  console.log(
    options.json ? JSON.stringify(report) : [formatFaultTableHeader(), ...reports.map(formatFaultRow)].join('\n'),
  );
  return isChaosRunPassed(report) ? 0 : 1;
});

/** Picks random, distinct pairs of faults that affect different components. */
function choosePairs(faults: readonly Fault[], random: () => number): Fault[][] {
  const pairs = faults.flatMap((first, index) =>
    faults
      .slice(index + 1)
      .filter((second) => !first.touches.some((component) => second.touches.includes(component)))
      .map((second) => [first, second]),
  );
  return pairs
    .map((pair) => ({ pair, at: random() }))
    .sort((a, b) => a.at - b.at)
    .slice(0, PAIRS)
    .map(({ pair }) => pair);
}
