import { availableParallelism, cpus, release, totalmem, type } from 'node:os';
import { describeExit } from '../../../runtime/process/exit-status.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { PROBLEM_PREFIX, type Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration } from '../calibration.ts';
import type { PlannedRun } from './plan-runs.ts';

interface RunResult {
  readonly bench: string;
  readonly dataset: string | null;
  /** `error` means that the bench ended without a result. */
  readonly verdict: 'pass' | 'miss' | 'error' | 'skipped';
  readonly duration_s: number;
  readonly problems: readonly string[];
  readonly fields: unknown;
}

interface RunAllContext extends Pick<BenchContext, 'stop' | 'progress'> {
  /** The script that runs one bench. */
  readonly program: string;
  readonly guard?: OrphanProcessGuard;
}

/** A hung bench must not block the others. */
const TIMEOUT_MS = 3_600_000;
const STOP_DEADLINE_MS = 90_000;

/** Runs the benches in turn, each in a new process, and continues after a miss or an error. */
export async function runAll(runs: readonly PlannedRun[], context: RunAllContext): Promise<Report> {
  const machine = describeMachine();
  const results: RunResult[] = [];
  for (const [index, run] of runs.entries()) {
    context.stop.throwIfAborted();
    context.progress(`[${index + 1}/${runs.length}] ${run.args.join(' ')}`);
    const result = await runOne(run, context);
    context.stop.throwIfAborted();
    // Printed at once, so that an interrupted run keeps its results.
    context.progress(formatResult(result));
    results.push(result);
  }
  const failed = results.filter(({ verdict }) => verdict !== 'pass');
  return {
    fields: { machine, passed: failed.length === 0, benches: results },
    lines: [
      `${machine.cores} cores of ${machine.cpu} (${machine.arch}), ${machine.memory_gb} GB, ${machine.os}, Node ${machine.node}; a signature verification takes ${machine.us_per_signature} µs`,
      ...results.map(formatResult),
      `${results.length - failed.length} of ${results.length} passed`,
    ],
    problems: failed.map((result) => `${labelOf(result)}: ${result.verdict}`),
  };
}

async function runOne({ bench, dataset, args, skipped }: PlannedRun, context: RunAllContext): Promise<RunResult> {
  const run = { bench, dataset: dataset ?? null };
  if (skipped !== undefined) return { ...run, verdict: 'skipped', duration_s: 0, problems: [skipped], fields: null };
  const { program, guard, stop, progress } = context;
  const problems: string[] = [];
  const onLine = (line: string): void => {
    if (line.startsWith(PROBLEM_PREFIX)) problems.push(line.slice(PROBLEM_PREFIX.length));
    else if (!line.startsWith('{')) progress(`  ${line}`);
  };
  const startedMs = performance.now();
  const spec = { name: bench, command: process.execPath, args: [program, ...args], env: process.env, onLine };
  const child = await startProcess(spec, guard);
  const stopChild = (): void => void child.stop(STOP_DEADLINE_MS);
  const timer = setTimeout(() => {
    problems.push(`timed out after ${TIMEOUT_MS / 60_000} minutes`);
    stopChild();
  }, TIMEOUT_MS);
  stop.addEventListener('abort', stopChild);
  if (stop.aborted) stopChild();
  const status = await child.exited;
  clearTimeout(timer);
  stop.removeEventListener('abort', stopChild);
  const fields = parseResult(child.result);
  if (fields === null) problems.push(child.failure(`ended with ${describeExit(status)} and no result`).message);
  const verdict = fields === null ? 'error' : status.code === 0 ? 'pass' : 'miss';
  return { ...run, verdict, duration_s: Math.round((performance.now() - startedMs) / 1000), problems, fields };
}

function parseResult(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

function describeMachine() {
  return {
    cpu: cpus()[0]?.model ?? 'an unknown CPU',
    cores: availableParallelism(),
    arch: process.arch,
    memory_gb: Number((totalmem() / 1e9).toFixed(1)),
    os: `${type()} ${release()}`,
    node: process.versions.node,
    ...Calibration.measure().fields,
  };
}

const labelOf = ({ bench, dataset }: RunResult): string => (dataset === null ? bench : `${bench} (${dataset})`);

function formatResult(result: RunResult): string {
  const { verdict, duration_s: durationS, problems, fields } = result;
  const details = [...problems, ...(fields === null ? [] : [JSON.stringify(fields)])];
  return [`${verdict.padEnd(8)}${labelOf(result)}, ${durationS} s`, ...details].join('\n        ');
}
