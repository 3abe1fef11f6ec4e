import { readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { ChaosRunner } from '../chaos-runner.ts';
import type { FsyncPolicy } from '../../../runtime/servers/start-redis.ts';
import { auditReadings } from '../../../testbed/load/audit-readings.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { PowerCutSimulator } from './power-cut-simulator.ts';

/** Duration of load before the power cut. */
const BEFORE_MS = 8000;
const QUICK_BEFORE_MS = 2000;

/** Measures the acknowledged readings that Redis loses in a power cut. Workers are frozen, which is the worst case. */
export async function simulatePowerCut(
  { fsync, isQuick }: { readonly fsync: FsyncPolicy; readonly isQuick: boolean },
  random: () => number,
  context: BenchContext,
): Promise<Report> {
  const files = new PowerCutSimulator(context.folder);
  const redis = { fsync, environment: files.environment };
  await using matrix = await ChaosRunner.open({ random, redis }, context);
  const { stack, load } = matrix;
  for (const name of ['worker', 'worker-2'] as const) await stack.member(name).freeze();
  const path = await findAppendOnlyFile(context.folder);
  const { size: before } = await stat(path);
  load.start();
  await delay((isQuick ? QUICK_BEFORE_MS : BEFORE_MS) + random() * 1000);
  const cutUs = Date.now() * 1000;
  await stack.member('redis').kill9();
  // Unacknowledged readings do not count as lost.
  load.abandon();
  await load.stop();
  const unsynced = await files.cut(path, before);
  await stack.member('redis').start();
  for (const name of ['worker', 'worker-2'] as const) stack.member(name).resume();
  const problems = await matrix.drain();
  if (problems.length > 0) throw new Error(problems.join('; '));
  const verdict = await auditReadings(stack.databaseUrl, load.ledger.current.readings);
  const { acknowledged, stored, lost, oldestLostUs } = verdict;
  const lostS = oldestLostUs === null ? 0 : round((cutUs - oldestLostUs) / 1e6, 2);
  // Counts are readings. `unsynced_bytes` is the part of Redis's append-only file that was not synced.
  const fields = { fsync, acknowledged, stored, lost, unsynced_bytes: unsynced, lost_s: lostS };
  const correctness = { acknowledged: { atLeast: 1 }, lost: fsync === 'always' ? NONE : {} };
  return withClasses({ fields }, { correctness, information: { lost_s: {} } });
}

async function findAppendOnlyFile(folder: string): Promise<string> {
  const files = await readdir(folder, { recursive: true });
  const file = files.find((path) => path.endsWith('.incr.aof'));
  if (file === undefined) throw new Error('Redis has no append-only file');
  return await realpath(join(folder, file));
}
