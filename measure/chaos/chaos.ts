import { runMain } from '../../runtime/process/failure.ts';
import { uniformAt } from '../../firmware-sim/random.ts';
import type { Report } from '../../testbed/report/report.ts';
import { runMeasurement, type MeasurementContext } from '../../testbed/report/run-measurement.ts';
import { parseChaosOptions } from './chaos-options.ts';
import { CLOCK_FAULTS } from './clocks/clock-faults.ts';
import { MachineClocks } from './clocks/machine-clocks.ts';
import { runCuts } from './cuts/run-cuts.ts';
import { measureFailover } from './failover/measure-failover.ts';
import { runMachineLoss } from './machines/machine-loss.ts';
import { simulatePowerCut } from './power-cut/cut-power.ts';
import type { Fault } from './faults/fault.ts';
import { FAULTS, KILL_FAULTS } from './faults/faults.ts';
import { runNotifierFaults, NOTIFIER_FAULTS } from './notifier/notifier-faults.ts';
import { FAULT_DURATIONS, ChaosRunner, QUICK_FAULT_DURATIONS } from './chaos-runner.ts';
import { buildChaosReport, FAULT_TABLE_HEADER, formatFaultRow, type FaultReport } from './chaos-report.ts';

const PAIRS = 8;

const isClockFault = (fault: Fault): boolean => CLOCK_FAULTS.includes(fault);

await runMain(() => {
  const options = parseChaosOptions(process.argv);
  if (options.machineLoss) return runMachineLoss(options);
  return runMeasurement(options, (context) => runChaos(options, context));
});

async function runChaos(options: ReturnType<typeof parseChaosOptions>, context: MeasurementContext): Promise<Report> {
  const { powerCut, failover, quick: isQuick } = options;
  let drawn = 0;
  const random = () => uniformAt(options.seed, (drawn += 1));
  if (options.cuts !== undefined) return await runCuts(options.cuts, options.seed, context);
  if (powerCut !== undefined) return await simulatePowerCut({ fsync: powerCut, isQuick }, random, context);
  if (failover !== undefined) return await measureFailover(failover, random, context);
  const durations = isQuick ? QUICK_FAULT_DURATIONS : FAULT_DURATIONS;
  const cluster = options.cluster ? { waitReplicas: 1 } : undefined;
  const notifierFaults = options.embedded || options.cluster ? [] : NOTIFIER_FAULTS.map(({ name }) => name);
  const others = notifierFaults.filter((name) => options.only?.includes(name) ?? true);
  if (options.only !== undefined && others.length === options.only.length) {
    return buildChaosReport(await runNotifierFaults(others, durations, context), options.seed, {});
  }
  const wanted = (options.embedded ? KILL_FAULTS : [...FAULTS, ...CLOCK_FAULTS]).filter(
    ({ name }) => options.only?.includes(name) ?? true,
  );
  using clocks = !options.cluster && wanted.some(isClockFault) ? MachineClocks.open() : undefined;
  const ingest = { TELLTALE_INGEST_LINGER_MS: String(options.linger) };
  await using matrix = await ChaosRunner.open(
    { durations, random, embedded: options.embedded, cluster, clocks, ingest },
    context,
  );

  const skipped: Record<string, string> = {};
  const possible = wanted.filter((fault) => {
    const reason = matrix.impossible(fault);
    if (reason !== undefined) skipped[fault.name] = reason;
    return reason === undefined;
  });
  const [first, last] = [possible.filter((fault) => !isClockFault(fault)), possible.filter(isClockFault)];
  const alone = options.only === undefined ? first.map((fault) => [fault]) : [first].filter(({ length }) => length > 0);
  const pairs = options.quick || options.embedded || options.only !== undefined ? [] : choosePairs(first, random);
  const reports: FaultReport[] = [];
  console.error(FAULT_TABLE_HEADER);
  for (const faults of [...alone, ...pairs, ...last.map((fault) => [fault])]) {
    context.stop.throwIfAborted();
    const report = await matrix.run(faults);
    reports.push(report);
    console.error(formatFaultRow(report));
  }
  const problems = await matrix.finish();
  for (const report of await runNotifierFaults(others, durations, context)) {
    reports.push(report);
    console.error(formatFaultRow(report));
  }
  for (const [fault, reason] of Object.entries(skipped)) console.error(`not staged: ${fault}: ${reason}`);
  return buildChaosReport(reports, options.seed, skipped, problems);
}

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
