import { availableParallelism, cpus, release, totalmem, type } from 'node:os';
import type { Report } from '../../../testbed/report/report.ts';
import { runChild, type ChildContext } from '../../run-child.ts';
import { Calibration } from '../calibration.ts';
import type { PlannedRun } from './plan-runs.ts';

interface RunResult {
  readonly bench: string;
  readonly dataset: string | null;
  /** `error` means that the bench ended without a result. */
  readonly verdict: 'pass' | 'miss' | 'error' | 'skipped';
  readonly duration_s: number;
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
  readonly fields: unknown;
}

interface RunAllContext extends ChildContext {
  /** The script that runs one bench. */
  readonly program: string;
}

/** Runs the benches in turn, each in a new process, and continues after a miss or an error. */
export async function runAll(runs: readonly PlannedRun[], context: RunAllContext): Promise<Report> {
  const machine = describeMachine();
  const results: RunResult[] = [];
  for (const [index, run] of runs.entries()) {
    context.progress(`[${index + 1}/${runs.length}] ${run.args.join(' ')}`);
    const result = await runOne(run, context);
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
  if (skipped !== undefined) {
    return { ...run, verdict: 'skipped', duration_s: 0, problems: [skipped], warnings: [], fields: null };
  }
  const startedMs = performance.now();
  const { isPassed, ...result } = await runChild(bench, [context.program, ...args], context);
  const failure = result.fields === null ? 'error' : 'miss';
  const durationS = Math.round((performance.now() - startedMs) / 1000);
  return { ...run, verdict: isPassed ? 'pass' : failure, duration_s: durationS, ...result };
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
  const { verdict, duration_s: durationS, problems, warnings, fields } = result;
  const details = [...problems, ...warnings, ...(fields === null ? [] : [JSON.stringify(fields)])];
  return [`${verdict.padEnd(8)}${labelOf(result)}, ${durationS} s`, ...details].join('\n        ');
}
