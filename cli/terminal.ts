import { AsyncLocalStorage } from 'node:async_hooks';
import { withSettingsFile } from '../platform/config/settings-file.ts';
import type { Environment } from '../platform/config/read-values.ts';

interface Output {
  write(text: string): unknown;
}

/** Where a command line is given: its variables, where its words go, and what it ends with. A process is one. */
export interface Terminal {
  readonly env: Readonly<NodeJS.ProcessEnv>;
  readonly stdout: Output;
  readonly stderr: Output;
  exitCode?: number | string | null | undefined;
}

const terminals = new AsyncLocalStorage<Terminal>();

/** Several command lines may run beside each other in one process, each with its own. */
export function runAt<T>(terminal: Terminal, run: () => Promise<T>): Promise<T> {
  return terminals.run(terminal, run);
}

/** The one of the command line that runs now. */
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
