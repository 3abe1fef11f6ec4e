import { AsyncLocalStorage } from 'node:async_hooks';
import { mergeSettingsFile } from '../platform/config/settings-file.ts';
import type { EnvironmentVariables } from '../platform/config/read-values.ts';

interface Output {
  write(text: string): unknown;
}

/** The environment, output streams and exit code of one command invocation. `process` satisfies this interface. */
export interface CommandIo {
  readonly env: Readonly<NodeJS.ProcessEnv>;
  readonly stdout: Output;
  readonly stderr: Output;
  exitCode?: number | string | null | undefined;
}

const terminals = new AsyncLocalStorage<CommandIo>();

/** Runs a command with its own terminal, so that several can run concurrently in one process. */
export async function runWithCommandIo<T>(io: CommandIo, run: () => Promise<T>): Promise<T> {
  return await terminals.run(io, run);
}

/** Returns the terminal of the current command, or `process` by default. */
export function currentCommandIo(): CommandIo {
  return terminals.getStore() ?? process;
}

const environments = new WeakMap<CommandIo, EnvironmentVariables>();

/** The command's environment, completed from the settings file. The file is read on first use, so help never needs it. */
export function commandEnvironment(): EnvironmentVariables {
  const current = currentCommandIo();
  const env = environments.get(current) ?? mergeSettingsFile(current.env);
  environments.set(current, env);
  return env;
}
