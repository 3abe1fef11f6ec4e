import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { StackParts } from '../../../testbed/stack/stack-parts.ts';
import type { BenchContext } from '../bench.ts';
import { readFamilyCpuMs, readFamilyMemoryBytes } from '../process-cost.ts';
import { createFleet, devicesOfLoad, LOADS, type DeviceEvent, type Figures } from './loads.ts';
import { startNodeRed } from './node-red-side.ts';
import { LOAD_NAMES, SIDE_NAMES, type LoadName, type SideName } from './peers-options.ts';
import { reportPeers, type Results } from './peers-report.ts';
import { openSideParts, type Side, type SideContext } from './side.ts';
import { startTelltale } from './telltale-side.ts';
import { startVictoriaMetrics } from './victoria-side.ts';

/** V8 collects the garbage of its start within this time. */
const SETTLE_S = 120;
const IDLE_S = 40;
/** The loads that these sides get unless --load is given. */
const DEFAULT_LOADS: Partial<Record<SideName, readonly LoadName[]>> = {
  embedded: ['idle'],
  'small-embedded': ['idle'],
  release: ['idle', 'readings', 'waveforms', 'readings-burst'],
  'release-embedded': ['idle'],
  'node-red-batched': LOAD_NAMES.filter((load) => load !== 'storage'),
};

function startSide(name: SideName, context: SideContext, { release, stop }: BenchContext): Promise<Side> {
  if (name === 'victoria-metrics') return startVictoriaMetrics(context);
  if (name.startsWith('node-red')) return startNodeRed(context, name === 'node-red-batched');
  const checkout = name.startsWith('release') ? release : '.';
  if (checkout === undefined) throw new CommandFailure(`The side "${name}" needs --release.`);
  const database = name.endsWith('embedded') ? 'embedded' : 'postgres';
  return startTelltale(context, { checkout, database, isSmall: name.startsWith('small'), stop });
}

class PeersRun {
  readonly results: Results = {};
  readonly problems: string[] = [];
  readonly #fleet = createFleet();
  readonly #context: BenchContext;

  constructor(context: BenchContext) {
    this.#context = context;
  }

  /** The sides idle side by side, under the same conditions. */
  async measureIdle(names: readonly SideName[]): Promise<void> {
    const { seconds = IDLE_S, stop, progress } = this.#context;
    if (names.length === 0) return;
    await using all = new StackParts(this.#context.folder, {});
    const sides: (Side & { readonly name: SideName })[] = [];
    for (const name of names) sides.push({ ...(await this.#start(name, all, () => undefined)), name });
    progress(`idling for ${SETTLE_S + seconds} s`);
    await delay(SETTLE_S * 1000, undefined, { signal: stop });
    const [before, startMs] = [sides.map(({ pids }) => readFamilyCpuMs(pids)), performance.now()];
    await delay(seconds * 1000, undefined, { signal: stop });
    for (const [index, { name, pids }] of sides.entries()) {
      const share = (readFamilyCpuMs(pids) - (before[index] ?? NaN)) / (performance.now() - startMs);
      const megabytes = Math.round(readFamilyMemoryBytes(pids) / 1e6);
      this.#record(name, 'idle', { cpu_percent: round(100 * share, 2), memory_mb: megabytes });
    }
  }

  /** Runs the loads in turn on a new installation. */
  async measureLoads(name: SideName, loads: readonly (keyof typeof LOADS)[]): Promise<void> {
    const { seconds, stop } = this.#context;
    if (loads.length === 0) return;
    await using owner = new StackParts(this.#context.folder, {});
    const alerts: DeviceEvent[] = [];
    const side = await this.#start(name, owner, (id) => alerts.push({ id, atMs: performance.now() }));
    for (const load of loads) {
      const devices = devicesOfLoad(this.#fleet, load);
      const { figures, problems } = await LOADS[load]({ side, devices, alerts, seconds, stop });
      this.problems.push(...problems.map((problem) => `${name}, ${load}: ${problem}`));
      // The cost of incomplete work is not comparable.
      if (problems.length === 0) this.#record(name, load, figures);
    }
  }

  async #start(name: SideName, owner: StackParts, onAlert: SideContext['onAlert']): Promise<Side> {
    this.#context.progress(`starting ${name}`);
    const parts = await openSideParts(owner, this.#context);
    return await startSide(name, { parts, devices: this.#fleet, onAlert }, this.#context);
  }

  #record(name: SideName, load: LoadName, figures: Figures): void {
    this.#context.progress(`${name}, ${load}: ${JSON.stringify(figures)}`);
    this.results[name] = { ...this.results[name], [load]: figures };
  }
}

export async function runPeers(context: BenchContext): Promise<Report> {
  const names =
    context.side ?? SIDE_NAMES.filter((name) => context.release !== undefined || !name.startsWith('release'));
  const loadsOf = (name: SideName) => context.load ?? DEFAULT_LOADS[name] ?? LOAD_NAMES;
  const run = new PeersRun(context);
  await run.measureIdle(names.filter((name) => loadsOf(name).includes('idle')));
  for (const name of names) {
    await run.measureLoads(
      name,
      loadsOf(name).filter((load) => load !== 'idle' && load !== 'storage'),
    );
  }
  // Storage is measured on an empty installation.
  for (const name of names)
    await run.measureLoads(
      name,
      loadsOf(name).filter((load) => load === 'storage'),
    );
  return reportPeers(run.results, run.problems);
}
