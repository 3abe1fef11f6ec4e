import { promisify } from 'node:util';
import { execFile } from 'node:child_process';
import { planRuns } from './all/plan-runs.ts';
import { runAll } from './all/run-all.ts';
import { PROBLEM_PREFIX, type Bench } from './bench.ts';
import { parseBenchOptions, type BenchOptions } from './bench-options.ts';
import { openBenchFolder } from './bench-folder.ts';
import { BENCHES, findBench } from './benches.ts';
import { findCompiledTree, resolveReleaseOption } from './find-compiled-tree.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';

/** A hung mount must not block the bench. */
const TIMEOUT_MS = 30_000;

/**
 * Flushes dirty pages, because delayed write-back from a build or an earlier bench can stall an AOF fsync for hundreds
 * of milliseconds. Does nothing if `sync` is unavailable.
 */
async function flushDiskCache(): Promise<void> {
  await promisify(execFile)('sync', { timeout: TIMEOUT_MS }).catch(() => undefined);
}

function createAllBench(options: BenchOptions): Pick<Bench, 'run'> {
  // Reject a wrong --release now, not an hour into the run.
  if (options.release !== undefined) findCompiledTree(options.release);
  const names = BENCHES.map(({ name }) => name);
  const runs = planRuns(names, options);
  return { run: (context) => runAll(runs, { ...context, program: compiledProgramPath('measure/bench/run-bench.js') }) };
}

/** Runs one benchmark, or all, and checks the pass thresholds. Only the result goes to stdout. */
await runMain(async () => {
  const given = parseBenchOptions(process.argv, BENCHES);
  const options = { ...given, release: given.release && (await resolveReleaseOption(given.release)) };
  const bench = options.bench === 'all' ? createAllBench(options) : findBench(options.bench);
  const settings = parseStackSettings(process.env);
  const stop = createShutdownSignal();
  await using guard = startOrphanProcessGuard();
  await using folder = await openBenchFolder(settings.TELLTALE_DEV_DIR);
  await flushDiskCache();
  try {
    const { data, rules, baseline, place: places, only, rows, seconds, release, durable } = options;
    const context = {
      guard,
      folder: folder.path,
      stop,
      progress: console.error,
      data,
      rules,
      baseline,
      places,
      only,
      rows,
      seconds,
      release,
      durable,
    };
    const { fields, lines, problems } = await bench.run(context);
    for (const problem of problems) console.error(`${PROBLEM_PREFIX}${problem}.`);
    console.log(options.json ? JSON.stringify(fields) : lines.join('\n'));
    return problems.length === 0 ? 0 : 1;
  } catch (error) {
    if (stop.aborted) return 130;
    throw error;
  }
});
