import { promisify } from 'node:util';
import { execFile } from 'node:child_process';
import { planRuns } from './all/plan-runs.ts';
import { runAll } from './all/run-all.ts';
import type { Bench } from './bench.ts';
import { parseBenchOptions, type BenchOptions } from './bench-options.ts';
import { BENCHES, findBench } from './benches.ts';
import { findCompiledTree, resolveReleaseOption } from './find-compiled-tree.ts';
import { compareWithPreviousRelease } from '../regression/compare-programs.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { CommandFailure, runMain } from '../../runtime/process/failure.ts';
import { runMeasurement } from '../../testbed/report/run-measurement.ts';

/** A hung mount must not block the bench. */
const TIMEOUT_MS = 30_000;

/**
 * Flushes dirty pages, because delayed write-back from a build or an earlier bench can stall an AOF fsync for hundreds
 * of milliseconds. Does nothing if `sync` is unavailable.
 */
async function flushDiskCache(): Promise<void> {
  await promisify(execFile)('sync', { timeout: TIMEOUT_MS }).catch(() => undefined);
}

function createAllBench(options: BenchOptions, release: string | undefined): Pick<Bench, 'run'> {
  // Reject a wrong --release now, not an hour into the run.
  if (options.release !== undefined) findCompiledTree(options.release);
  const names = BENCHES.map(({ name }) => name).filter((name) => name !== 'gates');
  const runs = planRuns(names, { ...options, release });
  return { run: (context) => runAll(runs, { ...context, program: compiledProgramPath('measure/bench/run-bench.js') }) };
}

await runMain(async () => {
  const given = parseBenchOptions(process.argv, BENCHES);
  const single = given.bench === 'all' ? undefined : findBench(given.bench, given.only);
  if (given.compare) {
    if (single !== undefined && single.name !== 'gates') return await runMeasurement(given, compareWithPreviousRelease);
    throw new CommandFailure('--compare is for a single bench other than "gates", which always compares.');
  }
  const needsWholeRelease = given.bench === 'peers' || given.bench === 'gates';
  const options = {
    ...given,
    release: given.release && (await resolveReleaseOption(given.release, needsWholeRelease)),
  };
  const bench = single ?? createAllBench(options, given.release);
  return await runMeasurement(options, async (context) => {
    await flushDiskCache();
    return await bench.run({ ...options, ...context });
  });
});
