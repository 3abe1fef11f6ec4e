import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { mapValues, round, sum } from '../../../testbed/report/statistics.ts';
import { formatMarkdownTable } from '../../../testbed/report/tables.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack, startPipeline } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { placeSensors, SITES_PER_NETWORK } from '../path/sensor-networks.ts';
import { readFamilyMemoryBytes } from '../process-cost.ts';
import { FIRST, FleetLoadRunner, MINUTE } from '../unit-cost/fleet-load-runner.ts';
import { holdLoad, measureCatchUpSeconds, withWaveformLoad } from '../waveforms/sustained-load.ts';

const SEISMIC_SENSORS = [30, 100, 1000];
/** A slow sensor sends one message a minute. */
const SLOW_SENSORS = [1000, 10_000, 100_000];
const FIRST_PER_S = 2000;
const WARM_UP_S = 15;
const SECONDS = 20;

interface Sizing {
  readonly fleet: string;
  readonly cores: number;
  readonly memory_mb: number;
  readonly problems: readonly string[];
  /** Those of `problems` that say that the fleet is too large for this machine, which is a result. */
  readonly warnings: readonly string[];
}

const megabytesOf = (pids: Readonly<Record<string, number>>): number =>
  Math.round(readFamilyMemoryBytes(Object.values(pids)) / 1e6);

async function measureSeismic(sensors: number, context: BenchContext): Promise<Sizing> {
  return await withWaveformLoad(placeSensors(sensors / SITES_PER_NETWORK), context, async (parts) => {
    await measureCatchUpSeconds(parts, { sensors, seconds: WARM_UP_S });
    await parts.load.prepare([{ sensors, seconds: SECONDS }]);
    const { usPerMessage, messagesPerS, behind } = await holdLoad(parts, sensors, SECONDS);
    const warnings = unless(behind === undefined, `${sensors} seismic sensors are too many for ${behind}`);
    return {
      fleet: `${sensors} seismic sensors`,
      cores: round(((sum(Object.values(usPerMessage)) - usPerMessage.load) * messagesPerS) / 1e6, 2),
      memory_mb: megabytesOf(parts.platform.pids),
      problems: warnings,
      warnings,
    };
  });
}

async function measureSlow(sensors: number, context: BenchContext): Promise<Sizing> {
  const { stop } = context;
  await using stack = await openBenchStack(context);
  const devices = createBenchFleet(sensors);
  const version = await registerFleet(stack.database, devices, [createBenchRule()], stop);
  const pipeline = await startPipeline(stack, version, stop);
  const rounds = new FleetLoadRunner({ ...pipeline, stop });
  await rounds.measureEndToEnd({ ...FIRST, devices, perS: FIRST_PER_S });
  const idleMsPerS = sum(Object.values(await rounds.measureIdle()));
  const [perS, due] = [sensors / 60, devices.slice(0, (sensors * SECONDS) / 60)];
  const { usPerPack } = await rounds.measureEndToEnd({ ...MINUTE, devices: due, packs: 1, perS });
  return {
    fleet: `${sensors} slow sensors`,
    cores: round(idleMsPerS / 1000 + (sum(Object.values(usPerPack)) * perS) / 1e6, 2),
    memory_mb: megabytesOf(pipeline.pids),
    problems: rounds.problems,
    warnings: rounds.overloads,
  };
}

export async function runSizingBench(context: BenchContext): Promise<Report> {
  const fleets: Sizing[] = [];
  for (const sensors of SEISMIC_SENSORS) fleets.push(await measureSeismic(sensors, context));
  for (const sensors of SLOW_SENSORS) fleets.push(await measureSlow(sensors, context));
  const rows = fleets.map(({ fleet, cores, memory_mb: megabytes }) => [fleet, cores, megabytes]);
  const report = {
    fields: { fleets },
    lines: [formatMarkdownTable(['fleet', 'cores', 'memory, MB'], rows)],
    problems: fleets.flatMap(({ problems, warnings }) => problems.filter((each) => !warnings.includes(each))),
    warnings: fleets.flatMap(({ warnings }) => warnings),
  };
  // The smallest fleet is the one that every machine sustains.
  const smallest = { 'fleets.0.cores': fleets[0]?.cores ?? null, 'fleets.0.memory_mb': fleets[0]?.memory_mb ?? null };
  return mergeReports([report, checkFigures(smallest, { regression: mapValues(smallest, () => ({})) })]);
}
