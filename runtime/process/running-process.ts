import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { describeExit, waitForExit, type ExitStatus } from './exit-status.ts';
import { CommandFailure } from './failure.ts';
import type { OrphanProcessGuard } from './guard.ts';
import { RotatingLog } from './rotating-log.ts';

class LineBuffer {
  readonly #capacity: number;
  readonly #lines: string[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  add(line: string): void {
    this.#lines.push(line);
    if (this.#lines.length > this.#capacity) this.#lines.shift();
  }

  last(count: number): readonly string[] {
    return this.#lines.slice(-count);
  }
}

const BUFFERED_LINES = 200;
const SHOWN_LINES = 15;

export interface ProcessSpec {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd?: string;
  readonly uid?: number;
  readonly gid?: number;
  readonly logPath?: string;
  readonly onLine?: (line: string) => void;
  /** Receives what the process writes to file descriptor 3, which is not logged. */
  readonly onDataLine?: (line: string) => void;
}

interface Outputs {
  readonly all: LineBuffer;
  readonly standard: LineBuffer;
}

export class RunningProcess {
  readonly name: string;
  readonly pid: number;
  /** Resolves once the process has exited and its output is drained. */
  readonly exited: Promise<ExitStatus>;
  readonly #child: ChildProcess;
  readonly #output: LineBuffer;
  readonly #results: LineBuffer;
  #stopping = false;

  constructor(name: string, pid: number, exited: Promise<ExitStatus>, child: ChildProcess, outputs: Outputs) {
    this.name = name;
    this.pid = pid;
    this.exited = exited;
    this.#child = child;
    this.#output = outputs.all;
    this.#results = outputs.standard;
  }

  get hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Sets whether the child keeps this process's event loop alive. It does by default. */
  keepAlive(isReferenced: boolean): void {
    const streams = [this.#child.stdout, this.#child.stderr].filter((stream) => stream instanceof Socket);
    for (const handle of [this.#child, ...streams]) {
      if (isReferenced) handle.ref();
      else handle.unref();
    }
  }

  get isStopping(): boolean {
    return this.#stopping;
  }

  /** The last line of stdout, where `--json` programs print their result. */
  get result(): string {
    return this.#results.last(1)[0] ?? '';
  }

  lastLines(count = SHOWN_LINES): readonly string[] {
    return this.#output.last(count);
  }

  failure(description: string): CommandFailure {
    const lines = this.lastLines().map((line) => `  ${line}`);
    return new CommandFailure(
      [`${this.name} ${description}.`, ...(lines.length > 0 ? ['Last output:', ...lines] : [])].join('\n'),
    );
  }

  /** Sends a signal without marking the process as stopping. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  kill(signal: NodeJS.Signals): void {
    this.#stopping = true;
    this.#child.kill(signal);
  }

  /** Sends `signal`, then SIGKILL after the deadline. */
  async stop(deadlineMs: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<ExitStatus> {
    this.#stopping = true;
    if (!this.hasExited) this.#child.kill(signal);
    const killTimer = setTimeout(() => this.#child.kill('SIGKILL'), deadlineMs);
    try {
      return await this.exited;
    } finally {
      clearTimeout(killTimer);
    }
  }
}

function readLines(stream: ChildProcess['stdio'][3], onLine: (line: string) => void): void {
  if (stream instanceof Readable) createInterface({ input: stream, crlfDelay: Infinity }).on('line', onLine);
}

/** Spawns a process in its own session, so that Ctrl-C reaches only the parent, which then shuts down in order. */
export async function startProcess(spec: ProcessSpec, guard?: OrphanProcessGuard): Promise<RunningProcess> {
  const log = spec.logPath === undefined ? undefined : new RotatingLog(spec.logPath);
  const child = spawn(spec.command, spec.args, {
    env: spec.env,
    stdio: ['ignore', 'pipe', 'pipe', spec.onDataLine === undefined ? 'ignore' : 'pipe'],
    detached: true,
    ...(spec.cwd !== undefined && { cwd: spec.cwd }),
    ...(spec.uid !== undefined && { uid: spec.uid }),
    ...(spec.gid !== undefined && { gid: spec.gid }),
  });
  const outputs: Outputs = { all: new LineBuffer(BUFFERED_LINES), standard: new LineBuffer(1) };
  readLines(child.stdio[3], (line) => spec.onDataLine?.(line));
  readLines(child.stdout, (line) => outputs.standard.add(line));
  for (const stream of [child.stdout, child.stderr]) {
    readLines(stream, (line) => {
      outputs.all.add(line);
      log?.writeLine(line);
      spec.onLine?.(line);
    });
  }
  const pid = await new Promise<number>((resolve, reject) => {
    child.once('spawn', () => child.pid !== undefined && resolve(child.pid));
    child.once('error', (cause) =>
      reject(new CommandFailure(`${spec.name} failed to start: ${cause.message}`, { cause })),
    );
  });
  guard?.watch(pid);
  const exited = waitForExit(child).finally(() => {
    guard?.forget(pid);
    log?.close();
  });
  return new RunningProcess(spec.name, pid, exited, child, outputs);
}

/** Runs a process to completion. Throws with its last output lines if it fails. */
export async function runProcess(spec: ProcessSpec, guard?: OrphanProcessGuard): Promise<RunningProcess> {
  const running = await startProcess(spec, guard);
  const status = await running.exited;
  if (status.code !== 0) throw running.failure(`failed with ${describeExit(status)}`);
  return running;
}
