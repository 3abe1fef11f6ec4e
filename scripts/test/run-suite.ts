import { randomInt } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { runInForeground } from '../../runtime/process/run-attached.ts';
import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { buildImage } from './build-image.ts';
import { findChangedPaths } from './changed-paths.ts';
import { openTestDataFolder } from './data-folder.ts';
import { groupOf, type Suite } from './groups.ts';
import { installOtherServers } from './other-installations.ts';
import { parseTestArguments, USAGE, type TestArguments } from './parse-arguments.ts';
import { runWithReruns } from './run-processes.ts';
import { selectChangedFiles, selectTestFiles, shuffleTestFiles } from './select-files.ts';
import { createTemplateDatabase } from './template-database.ts';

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
  const files = orderFiles(selectFiles(suite, given), given.seed);
  if (files.length === 0) return 0;
  const options = { ...given, listsTimings: given.listsTimings || (suite !== 'quick' && given.words.length === 0) };
  const stop = createShutdownSignal();
  const suites = new Set(files.map(groupOf).flatMap((group) => (group.load === 'none' ? [] : [group.suite])));
  const needs = (['release', 'full', 'quick'] as const).find((each) => suites.has(each));
  // Only release tests reach a registry, and loading extra certificates takes up to a quarter of each program's start.
  const offline = needs === 'release' ? {} : { NODE_EXTRA_CA_CERTS: undefined };
  const sweeps = suite === 'release' ? { TELLTALE_TEST_SWEEPS: 'whole' } : {};
  const run = (settings: NodeJS.ProcessEnv) =>
    runWithReruns(files, { options, settings: { ...offline, ...sweeps, ...settings }, stop });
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
    // The tests start the same few programs hundreds of times, and compiling is a quarter of each start.
    NODE_COMPILE_CACHE: join(data.path, 'compiled'),
    TELLTALE_TEST_DATA: data.path,
    TELLTALE_TEST_IMAGE: image,
    TELLTALE_TEST_INSTALLATIONS: installations,
    TELLTALE_TEST_POSTGRES: cluster.url('postgres'),
    TELLTALE_TEST_POSTGRES_BIN: cluster.installation.bin,
    TELLTALE_TEST_TEMPLATE: template,
  });
}

function selectFiles(suite: Suite, { words, onlyChanged, since }: TestArguments): readonly string[] {
  if (!onlyChanged) return selectTestFiles(suite, words);
  if (suite !== 'release' || words.length > 0)
    throw new CommandFailure('Only .ci/release takes --changed and --since, and then it takes no words.');
  const changed = findChangedPaths(since);
  if (changed === undefined) {
    console.log('There is no commit to compare with, so every group runs.');
    return selectTestFiles(suite, []);
  }
  const files = selectChangedFiles(changed.paths);
  const groups = new Set(files.map((file) => groupOf(file).name));
  console.log(`Groups to run for the changes since ${changed.since}: ${[...groups].join(', ') || 'none'}.`);
  return files;
}

/** @param seed shuffles the files; an empty one stands for a random seed */
function orderFiles(files: readonly string[], seed: string | undefined): readonly string[] {
  if (seed === undefined) return files;
  const chosen = seed === '' ? String(randomInt(1e6)) : seed;
  console.log(`The files are shuffled. To repeat this order, use --shuffle=${chosen}`);
  return shuffleTestFiles(files, chosen);
}
