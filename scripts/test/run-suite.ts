import { randomInt } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runInForeground } from '../../runtime/process/run-attached.ts';
import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { buildImage } from './build-image.ts';
import { formatClosingTables } from './closing-tables.ts';
import { openTestDataFolder } from './data-folder.ts';
import { readTestFileTimings } from './file-timing.ts';
import { groupOf, type Suite } from './groups.ts';
import { installOtherServers } from './other-installations.ts';
import { parseTestArguments, USAGE, type TestArguments } from './parse-arguments.ts';
import { planTestProcesses } from './plan-processes.ts';
import { showProgress } from './progress.ts';
import { selectTestFiles, shuffleTestFiles } from './select-files.ts';
import { createTemplateDatabase } from './template-database.ts';
import { writeTestRunners } from './write-programs.ts';

/** A test file that exceeds this is reported as hung. The slowest take one minute, or four on a slow, busy machine. */
const FILE_DEADLINE_MS = 480_000;
/**
 * Backstop for a process with a blocked event loop, which cannot enforce the file deadline. Each process lives for the
 * entire run.
 */
const PROCESS_TIMEOUT_MS = 3_600_000;
/** Collecting garbage less often, and on one thread, saves CPU time when every core is busy. */
const COLLECTOR_OPTIONS = ['--min-semi-space-size=32', '--max-semi-space-size=64', '--single-threaded-gc'];
const NODE_OPTIONS = ['--enable-source-maps', ...COLLECTOR_OPTIONS, '--test', `--test-timeout=${PROCESS_TIMEOUT_MS}`];
const FAILURE_REPORTER = new URL('failure-reporter.js', import.meta.url).href;

const FILTER_OPTION = /^--test-(name-pattern|skip-pattern|only|shard)\b/;
const UNFINISHED_SHOWN = 10;

/**
 * Autovacuum is wasted on databases that each live for seconds. Without preloading, each of thousands of connections
 * would load PostGIS and its libraries.
 */
const POSTGRES_SETTINGS = { autovacuum: 'off', shared_preload_libraries: 'postgis-3' };

/**
 * Runs the compiled tests, so that they exercise the production build and start twice as fast as from source.
 *
 * @returns the exit code
 */
export async function runSuite(suite: Suite, args: readonly string[]): Promise<number> {
  const given = parseTestArguments(args);
  if (given.wantsHelp) {
    console.log(USAGE);
    return 0;
  }
  const files = orderFiles(selectTestFiles(suite, given.words), given.seed);
  const options = { ...given, listsTimings: given.listsTimings || (suite !== 'quick' && given.words.length === 0) };
  const stop = createShutdownSignal();
  const suites = new Set(files.map(groupOf).flatMap((group) => (group.load === 'none' ? [] : [group.suite])));
  const needs = (['release', 'full', 'quick'] as const).find((each) => suites.has(each));
  // Only release tests reach a registry, and loading extra certificates takes up to a quarter of each program's start.
  const offline = needs === 'release' ? {} : { NODE_EXTRA_CA_CERTS: undefined };
  const run = (settings: NodeJS.ProcessEnv) => runFiles(files, options, { ...offline, ...settings }, stop);
  if (needs === undefined) return await run({});

  const prepare = ['scripts/bootstrap.mjs', `prepare-${needs}-tests`];
  const prepared = await runInForeground(process.execPath, prepare, process.env, stop);
  if (prepared !== 0) return prepared;
  await using data = await openTestDataFolder();
  if (needs === 'quick') return await run({ TELLTALE_TEST_DATA: data.path });

  const installations = needs === 'release' ? await installOtherServers(stop) : undefined;
  await using scratch = await openScratchFolder(tmpdir(), 'telltale-image-');
  const needsImage = files.some((file) => file.startsWith('tests/integration/image/'));
  const image = needsImage ? await buildImage(installations ?? '', scratch.path, stop) : undefined;
  await using guard = startOrphanProcessGuard();
  await using cluster = await startPostgresServer({ settings: POSTGRES_SETTINGS, parent: data.path }, { guard });
  const template = await createTemplateDatabase(cluster);
  if (stop.aborted) return 130;
  return await run({
    TELLTALE_TEST_DATA: data.path,
    TELLTALE_TEST_IMAGE: image,
    TELLTALE_TEST_INSTALLATIONS: installations,
    TELLTALE_TEST_POSTGRES: cluster.url('postgres'),
    TELLTALE_TEST_POSTGRES_BIN: cluster.installation.bin,
    TELLTALE_TEST_TEMPLATE: template,
  });
}

/** @param seed shuffles the files; an empty one stands for a random seed */
function orderFiles(files: readonly string[], seed: string | undefined): readonly string[] {
  if (seed === undefined) return files;
  const chosen = seed === '' ? String(randomInt(1e6)) : seed;
  console.log(`The files are shuffled. To repeat this order, use --shuffle=${chosen}`);
  return shuffleTestFiles(files, chosen);
}

async function runFiles(
  files: readonly string[],
  options: TestArguments,
  settings: NodeJS.ProcessEnv,
  stop: AbortSignal,
): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-tests-'));
  try {
    const own = { TELLTALE_TEST_FILE_DEADLINE_MS: String(FILE_DEADLINE_MS), TELLTALE_TEST_FOLDER: folder };
    const cores = availableParallelism();
    const programs = await writeTestRunners(folder, planTestProcesses(files, cores));
    const reporter = `--test-reporter=${options.listsTests ? 'spec' : FAILURE_REPORTER}`;
    // An option that lacks its value must not be followed by a program: without any, Node would search the whole project for tests.
    const args = [
      `--test-concurrency=${2 * cores}`,
      ...NODE_OPTIONS,
      reporter,
      ...options.nodeOptions,
      '--',
      ...programs,
    ];
    using _progress = options.listsTests ? undefined : showProgress(folder, files.length);
    const code = await runInForeground(process.execPath, args, { ...process.env, ...settings, ...own }, stop);
    const timings = readTestFileTimings(folder);
    if (options.listsTimings) console.log(formatClosingTables(timings));
    if (stop.aborted || options.nodeOptions.some((option) => FILTER_OPTION.test(option))) return code;
    const unfinished = files.filter((file) => !timings.some((timing) => timing.file === file));
    if (unfinished.length === 0) return code;
    const more = unfinished.length > UNFINISHED_SHOWN ? ` and ${unfinished.length - UNFINISHED_SHOWN} more` : '';
    throw new CommandFailure(
      `These files did not run to their end: ${unfinished.slice(0, UNFINISHED_SHOWN).join(', ')}${more}`,
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
