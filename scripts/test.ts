import { readdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { choosePostgresInstallation } from './postgres/find-postgres.ts';
import { openTemporaryPostgres } from './postgres/private-cluster.ts';
import { CommandFailure, runMain } from '../runtime/process/failure.ts';
import { runInForeground } from '../runtime/process/run-attached.ts';
import { startOrphanProcessGuard } from '../runtime/process/guard.ts';
import { createShutdownSignal } from '../platform/lifecycle/shutdown-signal.ts';
import { openTestDataFolder } from './test/data-folder.ts';
import { readTestFileTimings } from './test/file-timing.ts';
import { formatSlowestTestFiles } from './test/slowest-files.ts';
import { createTemplateDatabase } from './test/template-database.ts';
import { writeTestRunners } from './test/write-programs.ts';

/** Finds the test files whose path contains any of the patterns, or all if there are none. */
function findTestFiles(patterns: readonly string[]): readonly string[] {
  return readdirSync('tests', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => join('tests', path))
    .filter((path) => patterns.length === 0 || patterns.some((pattern) => path.includes(pattern)))
    .sort();
}

/** A test file that exceeds this is reported as hung. The slowest take one minute, or four on a slow, busy machine. */
const FILE_DEADLINE_MS = 480_000;
/**
 * Backstop for a process with a blocked event loop, which cannot enforce the file deadline. Each process lives for the
 * entire run.
 */
const PROCESS_TIMEOUT_MS = 3_600_000;
/**
 * More processes than cores, because tests wait two thirds of the time. Spare ones only run while a core is idle, to
 * avoid overloading slow machines.
 */
const PROCESSES = { steady: availableParallelism() + 1, spare: 2 * availableParallelism() - 1 };

const FILTER_OPTIONS = /^--test-(name-pattern|skip-pattern|only|shard)\b/;

/** Autovacuum is wasted on about a hundred databases that each live for seconds. */
const POSTGRES_SETTINGS = { autovacuum: 'off' };

/** Runs the compiled tests, so that they exercise the production build and start twice as fast as from source. */
await runMain(async () => {
  const options = process.argv.slice(2).filter((argument) => argument.startsWith('-'));
  const patterns = process.argv.slice(2).filter((argument) => !argument.startsWith('-'));
  const files = findTestFiles(patterns);
  if (files.length === 0) throw new CommandFailure(`No test file has ${patterns.join(' or ')} in its path.`);
  const stop = createShutdownSignal();
  await using guard = startOrphanProcessGuard();
  await using data = await openTestDataFolder();
  await using cluster = await openTemporaryPostgres(choosePostgresInstallation(), guard, POSTGRES_SETTINGS, data.path);
  const template = await createTemplateDatabase(cluster);
  if (stop.aborted) return 130;
  const args = [
    '--enable-source-maps',
    '--test',
    `--test-concurrency=${PROCESSES.steady + PROCESSES.spare}`,
    `--test-timeout=${PROCESS_TIMEOUT_MS}`,
    '--test-reporter=spec',
  ];
  const folder = await mkdtemp(join(tmpdir(), 'telltale-tests-'));
  const env = {
    ...process.env,
    TELLTALE_TEST_DATA: data.path,
    TELLTALE_TEST_FILE_DEADLINE_MS: String(FILE_DEADLINE_MS),
    TELLTALE_TEST_FOLDER: folder,
    TELLTALE_TEST_POSTGRES: cluster.url('postgres'),
    TELLTALE_TEST_POSTGRES_BIN: cluster.installation.bin,
    TELLTALE_TEST_TEMPLATE: template,
  };
  try {
    const programs = await writeTestRunners(folder, files, PROCESSES);
    const code = await runInForeground(process.execPath, [...args, ...options, ...programs], env, stop);
    const timings = await readTestFileTimings(folder);
    console.log(formatSlowestTestFiles(timings));
    if (code !== 0 || options.some((option) => FILTER_OPTIONS.test(option))) return code;
    const unfinished = files.filter((file) => !timings.some((timing) => timing.file === file));
    if (unfinished.length > 0)
      throw new CommandFailure(`These files did not run to their end: ${unfinished.join(', ')}`);
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
