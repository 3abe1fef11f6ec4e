import { existsSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { runInForeground } from '../../runtime/process/run-attached.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { formatGroupTimes, formatSlowestFiles } from './closing-tables.ts';
import { failuresPath, processFailurePath, readFailures, type Failure } from './failures.ts';
import { keepTestFileTimings, readTestFileTimings } from './file-timing.ts';
import type { TestArguments } from './parse-arguments.ts';
import { planTestProcesses } from './plan-processes.ts';
import { showProgress } from './progress.ts';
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
const FAILURE_RECORDER = new URL('failures.js', import.meta.url).href;

const FILTER_OPTION = /^--test-(name-pattern|skip-pattern|only|shard)\b/;
const FILES_SHOWN = 10;
const INTERRUPTED = 130;

export interface TestRun {
  readonly options: TestArguments;
  readonly settings: NodeJS.ProcessEnv;
  readonly stop: AbortSignal;
}

interface Attempt {
  /** The files that failed, or did not run to their end. */
  readonly failed: readonly string[];
  readonly dataFaults: readonly Failure[];
  /** Whether something failed that belongs to no file. */
  readonly isBroken: boolean;
}

/**
 * Runs the files, and then each failed one again, alone. A selection by words is not rerun, because its author is waiting
 * for the failure.
 *
 * @returns the exit code
 */
export async function runWithReruns(files: readonly string[], run: TestRun): Promise<number> {
  const { failed, dataFaults, isBroken } = await attempt(files, run);
  const mayRerun = !isBroken && dataFaults.length === 0 && run.options.words.length === 0;
  const flaky: string[] = [];
  let failedTwice: string | undefined;
  for (const file of mayRerun ? failed : []) {
    if (run.stop.aborted || failedTwice !== undefined) break;
    console.log(`Rerunning ${file} alone...`);
    const again = await attempt([file], { ...run, options: { ...run.options, listsTimings: false } });
    if (again.failed.length === 0 && !again.isBroken) flaky.push(file);
    else failedTwice = file;
  }
  if (run.stop.aborted) return INTERRUPTED;

  const others = failed.filter((file) => !flaky.includes(file) && file !== failedTwice);
  if (flaky.length > 0) console.log(`Flaky, and passed only when rerun: ${flaky.join(', ')}`);
  if (failedTwice !== undefined) console.log(`Failed twice: ${failedTwice}`);
  if (others.length > 0) console.log(`Failed: ${list(others)}`);
  for (const { file, dataFault } of dataFaults)
    console.log(`Nothing is rerun, because ${file} may have lost or doubled data: its failure says "${dataFault}".`);
  if (isBroken) console.log('A test process failed outside its tests: see the messages above.');
  return isBroken || flaky.length < failed.length ? 1 : 0;
}

function list(files: readonly string[]): string {
  const more = files.length > FILES_SHOWN ? ` and ${files.length - FILES_SHOWN} more` : '';
  return `${files.slice(0, FILES_SHOWN).join(', ')}${more}`;
}

async function attempt(files: readonly string[], { options, settings, stop }: TestRun): Promise<Attempt> {
  await using scratch = await openScratchFolder(tmpdir(), 'telltale-tests-');
  const folder = scratch.path;
  const own = { TELLTALE_TEST_FILE_DEADLINE_MS: String(FILE_DEADLINE_MS), TELLTALE_TEST_FOLDER: folder };
  const cores = availableParallelism();
  const programs = await writeTestRunners(folder, planTestProcesses(files, cores));
  // An option that lacks its value must not be followed by a program: without any, Node would search the whole project for tests.
  const args = [
    `--test-concurrency=${2 * cores}`,
    ...NODE_OPTIONS,
    `--test-reporter=${options.listsTests ? 'spec' : FAILURE_REPORTER}`,
    '--test-reporter-destination=stdout',
    `--test-reporter=${FAILURE_RECORDER}`,
    `--test-reporter-destination=${failuresPath(folder)}`,
    ...options.nodeOptions,
    '--',
    ...programs,
  ];
  using _progress = options.listsTests ? undefined : showProgress(folder, files.length);
  const code = await runInForeground(process.execPath, args, { ...process.env, ...settings, ...own }, stop);

  const timings = readTestFileTimings(folder);
  if (options.listsTimings) console.log(formatSlowestFiles(timings));
  if (options.listsTimings || (options.words.length === 0 && files.length > 1)) console.log(formatGroupTimes(timings));
  const isPartial = stop.aborted || options.nodeOptions.some((option) => FILTER_OPTION.test(option));
  if (!isPartial) keepTestFileTimings(timings);
  const unfinished = isPartial ? [] : files.filter((file) => !timings.some((timing) => timing.file === file));
  if (unfinished.length > 0) console.log(`These files did not run to their end: ${list(unfinished)}`);
  const failures = readFailures(folder);
  const failed = files.filter((file) => unfinished.includes(file) || failures.some((each) => each.file === file));
  return {
    failed,
    dataFaults: failed.flatMap((file) => failures.find((each) => each.file === file && each.dataFault) ?? []),
    isBroken: existsSync(processFailurePath(folder)) || (code !== 0 && failed.length === 0),
  };
}
