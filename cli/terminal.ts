import { AsyncLocalStorage } from 'node:async_hooks';
import { withSettingsFile } from '../platform/config/settings-file.ts';
import type { Environment } from '../platform/config/read-values.ts';

interface Output {
  write(text: string): unknown;
}

/** The environment, output streams and exit code of one command invocation. `process` satisfies this interface. */
export interface Terminal {
  readonly env: Readonly<NodeJS.ProcessEnv>;
  readonly stdout: Output;
  readonly stderr: Output;
  exitCode?: number | string | null | undefined;
}

const terminals = new AsyncLocalStorage<Terminal>();

/** Runs a command with its own terminal, so that several can run concurrently in one process. */
export function runWithTerminal<T>(terminal: Terminal, run: () => Promise<T>): Promise<T> {
  return terminals.run(terminal, run);
}

/** Returns the terminal of the current command, or `process` by default. */
export function terminal(): Terminal {
  return terminals.getStore() ?? process;
}

const environments = new WeakMap<Terminal, Environment>();

/** The command's environment, completed from the settings file. The file is read on first use, so help never needs it. */
export function commandEnvironment(): Environment {
  const current = terminal();
  const env = environments.get(current) ?? withSettingsFile(current.env);
  environments.set(current, env);
  return env;
}
