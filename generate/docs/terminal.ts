import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';

const STOP_DEADLINE_MS = 20_000;
/** Separator printed before each command's output. */
const BORDER = '\u001e';

export interface ScriptedTerminalOptions {
  readonly name: string;
  readonly commands: readonly string[];
  readonly cwd: string;
  readonly environment: NodeJS.ProcessEnv;
}

/** A shell that runs commands in sequence, stopping at the first failure, and records a transcript. */
export class ScriptedTerminal {
  readonly #commands: readonly string[];
  readonly #lines: readonly string[];
  readonly #running: RunningProcess;

  constructor(commands: readonly string[], lines: readonly string[], running: RunningProcess) {
    this.#commands = commands;
    this.#lines = lines;
    this.#running = running;
  }

  async until(pattern: RegExp, deadlineMs: number): Promise<void> {
    await waitUntilReady(this.#running, () => Promise.resolve(pattern.test(this.#lines.join('\n'))), deadlineMs);
  }

  /** Waits for the last command; throws if it fails. */
  async ended(): Promise<void> {
    const { code } = await this.#running.exited;
    if (code !== 0) throw this.#running.failure(`ended with ${code ?? 'a signal'}`);
  }

  /** Simulates Ctrl-C by sending SIGINT to the process group. */
  async interrupt(): Promise<void> {
    if (this.#running.hasExited) throw new CommandFailure(`${this.#running.name} has ended by itself`);
    process.kill(-this.#running.pid, 'SIGINT');
    const killTimer = setTimeout(() => process.kill(-this.#running.pid, 'SIGKILL'), STOP_DEADLINE_MS);
    await this.#running.exited;
    clearTimeout(killTimer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#running.hasExited) await this.interrupt();
  }

  /** Each command after a prompt, followed by its output. */
  get transcript(): string {
    const [, ...outputs] = `${this.#lines.join('\n')}\n`.split(`${BORDER}\n`);
    return this.#commands.map((command, index) => `$ ${command}\n${outputs[index] ?? ''}`).join('');
  }
}

export async function openScriptedTerminal(
  { name, commands, cwd, environment }: ScriptedTerminalOptions,
  guard: OrphanProcessGuard,
): Promise<ScriptedTerminal> {
  const lines: string[] = [];
  const script = ['set -e', 'exec 2>&1', ...commands.map((command) => `echo '${BORDER}'\n${command}`)].join('\n');
  const running = await startProcess(
    {
      name,
      command: 'bash',
      args: ['-c', script],
      cwd,
      env: { ...withoutTelltaleSettings(process.env), npm_config_loglevel: 'error', ...environment },
      onLine: (line) => lines.push(line),
    },
    guard,
  );
  return new ScriptedTerminal(commands, lines, running);
}
