import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { findProgram } from '../other-programs.ts';
import { sweep } from '../sweeps.ts';

const MICROPYTHON = findProgram('micropython');
/** An ESP32 without external RAM has about 160 kB, but its objects are half as large as on this machine. */
const MICROPYTHON_HEAP = 'heapsize=256k';

export type Python = 'CPython' | 'MicroPython';

export const PYTHONS = sweep<readonly Python[]>({ sample: ['CPython'], whole: ['CPython', 'MicroPython'] });

/** Why the tests of this Python are skipped, or false if they run. */
export const lacks = (python: Python): string | false =>
  python === 'MicroPython' && MICROPYTHON === undefined && 'MicroPython is not installed: see tests/README.md';

/** A program of the installation that has MicroPython. */
export const pythonTool = (name: string): string => join(dirname(MICROPYTHON ?? ''), name);

/** CI uses Debian's Python. The release tests use the newer one that is installed with MicroPython. */
const CPYTHON = MICROPYTHON === undefined ? '/usr/bin/python3' : pythonTool('python');

interface Answer {
  readonly result: unknown;
  readonly error: string | null;
  readonly log: readonly string[];
}

export interface Interpreter extends AsyncDisposable {
  /** What the client has logged. */
  readonly log: string[];
  /** Throws what Python raises. */
  evaluate(expression: string): Promise<unknown>;
  /** Runs statements until their end, or their first sleep. */
  run(code: string): Promise<unknown>;
  /** Ends a sleep, and runs until the next. */
  wake(): Promise<unknown>;
}

/** Disposing of the interpreter kills it, without a chance to save anything. */
export function startInterpreter(python: Python, cwd: string, env: NodeJS.ProcessEnv = {}): Interpreter {
  const driver = [resolve('tests/support/python/driver.py'), resolve('clients/python')];
  const child =
    python === 'CPython'
      ? spawn(CPYTHON, ['-u', '-B', '-W', 'error', ...driver], { cwd, env })
      : spawn(pythonTool('micropython'), ['-X', MICROPYTHON_HEAP, ...driver], { cwd, env });
  const closed = once(child, 'close');
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const log: string[] = [];
  const evaluate = async (expression: string): Promise<unknown> => {
    child.stdin.write(`${JSON.stringify(expression)}\n`);
    const line = await lines.next();
    assert.ok(line.done !== true, `${python} has ended: ${errors}`);
    const answer = JSON.parse(line.value) as Answer;
    log.push(...answer.log);
    if (answer.error !== null) throw new Error(answer.error);
    return answer.result;
  };
  return {
    log,
    evaluate,
    run: (code) => evaluate(`run(${JSON.stringify(code)})`),
    wake: () => evaluate('wake'),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
