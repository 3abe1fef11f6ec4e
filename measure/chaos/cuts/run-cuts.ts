import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { uniformAt } from '../../../firmware-sim/random.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { Counts } from '../../../testbed/report/statistics.ts';
import { repeatDuring } from '../../bench/repeat-during.ts';
import { auditInstallation } from './audit-installation.ts';
import { CUT_KINDS, type CutKind } from './cut-kinds.ts';
import { Installation } from './installation.ts';
import { explainNoLoopDisk, openLoopDisk } from './loop-disk.ts';
import type { Workload } from './workload.ts';

const LOAD_BEFORE_MS = 1500;
const MESSAGE_PAUSE_MS = 25;
const CHANGE_PAUSE_MS = 200;

/** Cuts the power of `telltale start` until `count` cuts have hit their activities, or one has done harm. */
export async function runCuts(count: number, seed: number, context: MeasurementContext): Promise<Report> {
  const skipped = explainNoLoopDisk();
  if (skipped !== undefined) return { fields: { skipped }, lines: [`Skipped: ${skipped}.`], problems: [] };
  await using disk = openLoopDisk(context.folder);
  await using installation = new Installation(join(disk.path, 'data'), context.guard);
  await installation.start();
  const cuts = new Counts<string>();
  let problems: string[] = [];
  let hits = 0;
  let misses = 0;
  while (hits < count && problems.length === 0) {
    context.stop.throwIfAborted();
    const kind = CUT_KINDS[hits % CUT_KINDS.length] ?? CUT_KINDS[0];
    // A cut that comes too late is audited too, and repeated earlier.
    const afterMs = Math.floor((uniformAt(seed, hits) * kind.windowMs) / 2 ** misses);
    const name = installation.isSmall ? `${kind.name} --small` : kind.name;
    const isHit = await runUnderLoad(installation, () => killDuring(installation, kind, afterMs));
    await disk.cutPower();
    cuts.add(isHit ? name : 'too late');
    const { readings, changes } = installation.workload;
    const atStake = `${readings.length} readings and ${changes.length} changes`;
    context.progress(`${name}: cut ${isHit ? 'in time' : 'too late'} after ${afterMs} ms, with ${atStake}`);
    hits += isHit ? 1 : 0;
    misses = isHit ? 0 : misses + 1;
    installation.isSmall = hits % 2 === 1;
    problems = await auditInstallation(installation).catch((error: unknown) => [String(error)]);
  }
  const lines = [...cuts].map(([name, times]) => `${name}: ${times}`);
  return { fields: { cuts: Object.fromEntries(cuts), problems }, lines, problems };
}

async function runUnderLoad<T>(installation: Installation, activity: () => Promise<T>): Promise<T> {
  installation.rememberKeys();
  await installation.workload.change();
  const result = delay(LOAD_BEFORE_MS).then(activity);
  // Requests fail while the installation is down.
  const repeat = (pauseMs: number, work: (workload: Workload) => unknown) =>
    repeatDuring(result, () => Promise.allSettled([work(installation.workload), delay(pauseMs)]));
  await Promise.all([
    repeat(MESSAGE_PAUSE_MS, (workload) => workload.limited && workload.post(workload.limited)),
    repeat(CHANGE_PAUSE_MS, (workload) => workload.change()),
  ]);
  return await result;
}

/** Kills all processes `afterMs` after the activity has begun. Returns whether that interrupted it. */
async function killDuring(installation: Installation, kind: CutKind, afterMs: number): Promise<boolean> {
  let killed: Promise<void> | undefined;
  const power = new AbortController();
  const kill = async (): Promise<void> => {
    await delay(afterMs);
    power.abort();
    await installation.kill();
  };
  try {
    await kind.run(installation, () => void (killed ??= kill()));
    return false;
  } catch (error) {
    if (!power.signal.aborted) throw error;
    return true;
  } finally {
    // Packing does not begin if no day is due.
    await (killed ?? installation.kill());
  }
}
