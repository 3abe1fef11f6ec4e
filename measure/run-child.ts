import { describeExit } from '../runtime/process/exit-status.ts';
import { startProcess } from '../runtime/process/running-process.ts';
import { PROBLEM_PREFIX, WARNING_PREFIX } from '../testbed/report/report.ts';
import type { MeasurementContext } from '../testbed/report/run-measurement.ts';

export type ChildContext = Pick<MeasurementContext, 'stop' | 'progress'> & Partial<Pick<MeasurementContext, 'guard'>>;

/** A hung run must not block the others. */
const TIMEOUT_MS = 3_600_000;
const STOP_DEADLINE_MS = 90_000;

/** Runs a measurement with `--json` in a new process. `fields` is null if it ends without a result. */
export async function runChild(name: string, args: readonly string[], context: ChildContext, cwd = '.') {
  const { guard, stop, progress } = context;
  stop.throwIfAborted();
  const problems: string[] = [];
  const warnings: string[] = [];
  const onLine = (line: string): void => {
    if (line.startsWith(PROBLEM_PREFIX)) problems.push(line.slice(PROBLEM_PREFIX.length));
    else if (line.startsWith(WARNING_PREFIX)) warnings.push(line.slice(WARNING_PREFIX.length));
    else if (!line.startsWith('{')) progress(`  ${line}`);
  };
  const child = await startProcess({ name, command: process.execPath, args, cwd, env: process.env, onLine }, guard);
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
  stop.throwIfAborted();
  const fields = parseResult(child.result);
  if (fields === null) problems.push(child.failure(`ended with ${describeExit(status)} and no result`).message);
  return { isPassed: status.code === 0 && fields !== null, problems, warnings, fields };
}

function parseResult(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}
