import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { mapValues, median, sum } from '../../../testbed/report/statistics.ts';
import { StackParts } from '../../../testbed/stack/stack-parts.ts';
import { settleAll } from '../../../testbed/stack/stack.ts';
import {
  CONTENDERS,
  judgeRegressions,
  sampleOf,
  type Contender,
  type Sample,
} from '../../regression/judge-regressions.ts';
import type { BenchContext } from '../bench.ts';
import { resolveReleaseOption } from '../find-compiled-tree.ts';
import type { DeviceEvent, Figures } from '../peers/loads.ts';
import { SHAPES } from '../peers/messages.ts';
import { openSideParts } from '../peers/side.ts';
import { startTelltale } from '../peers/telltale-side.ts';
import { selectCases } from '../select-cases.ts';
import { DEVICES, GATE_LOADS, type GateLoad } from './gate-loads.ts';
import { Installation } from './installation.ts';

/** Makes the rules evaluate every reading. */
const QUIET_RULE = ruleSchema.parse({ ...createBenchRule(1e6, SHAPES.readings.metrics), id: 'quiet' });

type Installations = ReadonlyMap<Contender, Installation>;

/** They start together, so that their periodic work and their garbage are equally old. */
async function startInstallations(release: string, owner: StackParts, context: BenchContext): Promise<Installations> {
  const { stop } = context;
  const devices = createBenchFleet(DEVICES);
  const starts = CONTENDERS.map(async (contender) => {
    const alerts: DeviceEvent[] = [];
    const onAlert = (id: string) => alerts.push({ id, atMs: performance.now() });
    const checkout = contender === 'current' ? '.' : release;
    const side = await startTelltale(
      { parts: await openSideParts(owner, context), devices, onAlert },
      { checkout, database: 'postgres', isSmall: false, otherRules: [QUIET_RULE], stop },
    );
    return [contender, new Installation(side, devices, alerts, stop)] as const;
  });
  await settleAll(starts);
  return new Map(await Promise.all(starts));
}

/** Gives the load to each installation in turn. Returns undefined as soon as one has a fault. */
async function alternate(load: GateLoad, installations: Installations, owner: StackParts) {
  const results: Record<Contender, Figures[]> = { current: [], release: [], control: [] };
  const turns = [];
  for (const [contender, installation] of installations) {
    turns.push({ contender, faults: installation.faults, takeTurn: await load.prepare(installation, owner) });
  }
  for (let round = -load.warmUpRounds; round < load.rounds; round += 1) {
    for (const { contender, faults, takeTurn } of turns) {
      const figures = await takeTurn();
      if (sum(Object.values(faults)) > 0) return undefined;
      if (round >= 0) results[contender].push(figures);
    }
  }
  return mapValues(results.current[0] ?? {}, (_, name) =>
    sampleOf((contender) => {
      const values = results[contender].map((figures) => figures[name] ?? NaN);
      // A median of CPU times would hide work that is done in only a few of the turns.
      return name.includes('cpu') ? sum(values) / values.length : median(values);
    }),
  );
}

async function measureLoads(loads: readonly GateLoad[], release: string, context: BenchContext) {
  await using owner = new StackParts(context.folder, {});
  context.progress('starting this build, and two copies of the release');
  const installations = await startInstallations(release, owner, context);
  const samples: Record<string, Sample> = {};
  for (const load of loads) {
    context.progress(`${load.name}: ${load.warmUpRounds + load.rounds} rounds`);
    const measured = await alternate(load, installations, owner);
    if (measured === undefined) break;
    for (const [name, sample] of Object.entries(measured)) samples[`${load.name}_${name}`] = sample;
  }
  const counts = (await installations.get('current')?.audit()) ?? {};
  const faults: Record<string, string> = {};
  for (const [contender, installation] of installations) {
    const isCurrent = contender === 'current';
    for (const [name, count] of Object.entries<number>(isCurrent ? counts : installation.faults)) {
      if (count === 0) continue;
      if (isCurrent) faults[name] = `${name} is ${count}`;
      else faults[contender] = `the release has ${name} of ${count}: repeat the run on a quiet machine`;
    }
  }
  return { samples, faults, counts };
}

export async function runGates(context: BenchContext): Promise<Report> {
  const names = GATE_LOADS.map(({ name }) => name);
  const selected = selectCases(names, context.only);
  const release = context.release ?? (await resolveReleaseOption(PREVIOUS_RELEASE, true));
  let counts: Figures = {};
  const report = await judgeRegressions(async (wanted = selected) => {
    const loads = GATE_LOADS.filter((load) => wanted.some((name) => name.startsWith(load.name)));
    const run = await measureLoads(loads, release, context);
    counts = run.counts;
    return run;
  }, context.progress);
  return mergeReports([report, withClasses({ fields: counts }, { correctness: mapValues(counts, () => ({})) })]);
}
