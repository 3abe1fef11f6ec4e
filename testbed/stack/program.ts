import { join } from 'node:path';
import { startProcess, type ProcessSpec } from '../../runtime/process/running-process.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { Child, type ChildSpec, type Supervision } from './child.ts';

export interface ProgramOptions extends Supervision, Pick<ChildSpec, 'untilReady'> {
  /** Added to this process's environment, from which Telltale's settings are removed. */
  readonly settings?: NodeJS.ProcessEnv;
  /** Compiled tree to run from instead of this build's. */
  readonly tree?: string | undefined;
  readonly onLine?: (line: string) => void;
}

/** Describes a run of a compiled program, such as `firmware-sim/main.js`. */
export function programSpec(program: string, args: readonly string[], options: ProgramOptions = {}): ProcessSpec {
  const { settings, tree, onLine } = options;
  return {
    name: program,
    command: process.execPath,
    args: [tree === undefined ? compiledProgramPath(program) : join(tree, program), ...args],
    env: { ...withoutTelltaleSettings(process.env), ...settings },
    ...(onLine && { onLine }),
  };
}

export function startProgram(program: string, args: readonly string[], options: ProgramOptions): Promise<Child> {
  const spawn = () => startProcess(programSpec(program, args, options), options.guard);
  return new Child({ name: program, spawn, untilReady: options.untilReady }, options).start();
}
