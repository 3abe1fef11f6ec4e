import { setTimeout as delay } from 'node:timers/promises';
import { DAY_MS } from '../../../core/time/units.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { StackParts } from '../../../testbed/stack/stack-parts.ts';
import { explainNoLoopDisk, openLoopDisk } from '../../chaos/cuts/loop-disk.ts';
import type { BenchContext } from '../bench.ts';
import { readFamilyCpuMs, readFamilyMemoryBytes, readWrittenBytes } from '../process-cost.ts';
import { startBareServer } from './bare-side.ts';
import { assertRefusesForgeries } from './forgeries.ts';
import { createFleet, LOADS, type ActiveLoadName, type DeviceEvent, type Figures } from './loads.ts';
import { startNodeRed } from './node-red-side.ts';
import { SIDE_NAMES, type LoadName, type SideName } from './peers-options.ts';
import { reportPeers, type Results } from './peers-report.ts';
import { openSideParts, type Side, type SideContext } from './side.ts';
import { startTelltale } from './telltale-side.ts';
import { startVictoriaMetrics } from './victoria-side.ts';

/** V8 collects the garbage of its start within this time. */
const SETTLE_S = 120;
const IDLE_S = 40;
const LINGER_MS = 100;

const BURSTS = ['readings-burst', 'one-reading-burst'] as const;
const ALL_BUT_STORAGE = ['idle', 'readings', 'waveforms', 'waveforms-burst', ...BURSTS] as const;
/** The loads that each side gets unless --load is given. */
const DEFAULT_LOADS: Record<SideName, readonly LoadName[]> = {
  telltale: [...ALL_BUT_STORAGE, 'storage'],
  linger: ['readings', 'readings-burst'],
  embedded: ['idle'],
  'small-embedded': ['idle'],
  release: ['idle', 'readings', 'waveforms', ...BURSTS],
  'release-embedded': ['idle'],
  'node-red': [...ALL_BUT_STORAGE, 'storage'],
  'node-red-batched': ALL_BUT_STORAGE,
  'node-red-verifying': ['readings', ...BURSTS],
  'victoria-metrics': [...ALL_BUT_STORAGE, 'storage'],
  bare: ['idle', 'readings', ...BURSTS],
};

/** The loads of each list share a new installation. */
const INSTALLATIONS: readonly (readonly ActiveLoadName[])[] = [
  ['readings', 'waveforms', 'readings-burst', 'waveforms-burst'],
  ['one-reading-burst'],
  ['readings-calm'],
  ['storage'],
];

/** The sides whose verification is this benchmark's own code, which must prove that it works. */
const VERIFYING_SIDES: readonly SideName[] = ['node-red-verifying', 'bare'];

function startSide(name: SideName, context: SideContext, { release, stop }: BenchContext): Promise<Side> {
  if (name === 'victoria-metrics') return startVictoriaMetrics(context);
  if (name === 'bare') return startBareServer(context);
  if (name.startsWith('node-red')) {
    return startNodeRed(context, { isBatched: name === 'node-red-batched', verifies: name === 'node-red-verifying' });
  }
  const checkout = name.startsWith('release') ? release : '.';
  if (checkout === undefined) throw new CommandFailure(`The side "${name}" needs --release.`);
  return startTelltale(context, {
    checkout,
    database: name.endsWith('embedded') ? 'embedded' : 'postgres',
    isSmall: name.startsWith('small'),
    ...(name === 'linger' && { lingerMs: LINGER_MS }),
    stop,
  });
}

class PeersRun {
  readonly results: Results = {};
  readonly problems: string[] = [];
  readonly #context: BenchContext;

  constructor(context: BenchContext) {
    this.#context = context;
  }

  /** The sides idle side by side, under the same conditions. */
  async measureIdle(names: readonly SideName[]): Promise<void> {
    const { seconds = IDLE_S, stop, progress } = this.#context;
    if (names.length === 0) return;
    await using all = new StackParts(this.#context.folder, {});
    const sides: (Side & { readonly name: SideName; readonly disk: string | undefined })[] = [];
    const idlers = { devices: createFleet([]), onAlert: () => undefined };
    for (const name of names) {
      const disk = name.endsWith('embedded') ? await this.#mountDisk(all) : undefined;
      const owner = disk === undefined ? all : all.use(new StackParts(disk, {}));
      sides.push({ ...(await this.#start(name, owner, idlers)), name, disk });
    }
    progress(`idling for ${SETTLE_S + seconds} s`);
    await delay(SETTLE_S * 1000, undefined, { signal: stop });
    const writtenBefore = sides.map(({ disk }) => (disk === undefined ? 0 : readWrittenBytes(disk)));
    const [before, startMs] = [sides.map(({ pids }) => readFamilyCpuMs(pids)), performance.now()];
    await delay(seconds * 1000, undefined, { signal: stop });
    for (const [index, { name, pids, disk }] of sides.entries()) {
      const tookMs = performance.now() - startMs;
      const share = (readFamilyCpuMs(pids) - (before[index] ?? NaN)) / tookMs;
      const bytes = disk === undefined ? undefined : readWrittenBytes(disk) - (writtenBefore[index] ?? NaN);
      const writes = bytes !== undefined && { disk_gb_per_day: round((bytes * DAY_MS) / tookMs / 1e9, 2) };
      const megabytes = Math.round(readFamilyMemoryBytes(pids) / 1e6);
      this.#record(name, 'idle', { cpu_percent: round(100 * share, 2), memory_mb: megabytes, ...writes });
    }
  }

  /** Runs the loads in turn on a new installation. */
  async measureLoads(name: SideName, loads: readonly ActiveLoadName[]): Promise<void> {
    const { seconds, stop } = this.#context;
    if (loads.length === 0) return;
    await using owner = new StackParts(this.#context.folder, {});
    const alerts: DeviceEvent[] = [];
    const fleet = createFleet(loads);
    const onAlert = (id: string) => alerts.push({ id, atMs: performance.now() });
    const side = await this.#start(name, owner, { devices: fleet, onAlert });
    if (VERIFYING_SIDES.includes(name)) {
      await assertRefusesForgeries(side, fleet, stop);
      this.#context.progress(`${name} refuses a forged signature and an altered message`);
    }
    for (const load of loads) {
      const devices = fleet.slice(LOADS[load].devices.from, LOADS[load].devices.to);
      const { figures, problems } = await LOADS[load].send({ side, devices, alerts, seconds, stop });
      this.problems.push(...problems.map((problem) => `${name}, ${load}: ${problem}`));
      // The cost of incomplete work is not comparable.
      if (problems.length === 0) this.#record(name, load, figures);
    }
  }

  /** Writes can be counted only on a block device that nothing else uses. */
  async #mountDisk(owner: StackParts): Promise<string | undefined> {
    if (explainNoLoopDisk() !== undefined) return undefined;
    const { folder } = await openSideParts(owner, this.#context);
    return owner.use(openLoopDisk(folder)).path;
  }

  async #start(name: SideName, owner: StackParts, context: Omit<SideContext, 'parts'>): Promise<Side> {
    this.#context.progress(`starting ${name}`);
    const parts = await openSideParts(owner, this.#context);
    return await startSide(name, { ...context, parts }, this.#context);
  }

  #record(name: SideName, load: LoadName, figures: Figures): void {
    this.#context.progress(`${name}, ${load}: ${JSON.stringify(figures)}`);
    this.results[name] = { ...this.results[name], [load]: figures };
  }
}

export async function runPeers(context: BenchContext): Promise<Report> {
  const names =
    context.side ?? SIDE_NAMES.filter((name) => context.release !== undefined || !name.startsWith('release'));
  const loadsOf = (name: SideName) => context.load ?? DEFAULT_LOADS[name];
  const run = new PeersRun(context);
  await run.measureIdle(names.filter((name) => loadsOf(name).includes('idle')));
  for (const shared of INSTALLATIONS) {
    for (const name of names) {
      const loads = shared.filter((load) => loadsOf(name).includes(load));
      await run.measureLoads(name, loads);
    }
  }
  return reportPeers(run.results, run.problems);
}
