import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { choosePostgres } from './postgres/find-postgres.ts';
import { openPrivateCluster } from './postgres/private-cluster.ts';
import { CommandFailure, runMain } from '../runtime/process/failure.ts';
import { runAttached } from '../runtime/process/run-attached.ts';
import { openGuard } from '../runtime/process/guard.ts';
import { createStopRequest } from '../platform/lifecycle/stop-request.ts';
import { openDataFolder } from './test/data-folder.ts';
import { readAccounts } from './test/file-account.ts';
import { findTestFiles } from './test/find-test-files.ts';
import { describeSlowest } from './test/slowest-files.ts';
import { createTemplate } from './test/template-database.ts';
import { writePrograms } from './test/write-programs.ts';

/** A file that takes longer hangs: it fails by name. The longest take one minute, and four on a slow machine that is busy. */
const FILE_DEADLINE_MS = 480_000;
/** For a process whose event loop hangs, which does not see the deadline of its file. Each runs to the end of all tests. */
const PROCESS_TIMEOUT_MS = 3_600_000;
/** They wait two thirds of their time on a quick machine. On a slow or busy one, more of them only keep each other from working. */
const PROCESSES = { steady: availableParallelism() + 1, spare: 2 * availableParallelism() - 1 };

const CHOOSES_TESTS = /^--test-(name-pattern|skip-pattern|only|shard)\b/;

/** Nobody tidies up databases that live for seconds: there are a hundred of them. */
const UNATTENDED = { autovacuum: 'off' };

/** The compiled tests run: what is tested is what runs in production, and a file starts twice as fast as from its source. */
await runMain(async () => {
  const options = process.argv.slice(2).filter((argument) => argument.startsWith('-'));
  const words = process.argv.slice(2).filter((argument) => !argument.startsWith('-'));
  const files = findTestFiles(words);
  if (files.length === 0) throw new CommandFailure(`No test file has ${words.join(' or ')} in its path.`);
  const stop = createStopRequest();
  await using guard = openGuard();
  await using data = await openDataFolder();
  await using cluster = await openPrivateCluster(choosePostgres(), guard, UNATTENDED, data.path);
  const template = await createTemplate(cluster);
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
    const programs = await writePrograms(folder, files, PROCESSES);
    const code = await runAttached(process.execPath, [...args, ...options, ...programs], env, stop);
    const accounts = await readAccounts(folder);
    console.log(describeSlowest(accounts));
    if (code !== 0 || options.some((option) => CHOOSES_TESTS.test(option))) return code;
    const unfinished = files.filter((file) => !accounts.some((account) => account.file === file));
    if (unfinished.length > 0)
      throw new CommandFailure(`These files did not run to their end: ${unfinished.join(', ')}`);
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
