import { join } from 'node:path';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import type { Guard } from '../process/guard.ts';
import { startProcess, type ProcessSpec, type RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { compiledProgram } from '../settings/compiled.ts';

const READY_DEADLINE_MS = 30_000;
const ANSWER_WITHIN_MS = 2000;

export interface ServiceOptions extends Pick<ProcessSpec, 'env' | 'logPath' | 'onLine'> {
  readonly service: ServiceName;
  /** Where several run. */
  readonly name?: string;
  /** Another one than its environment says. */
  readonly adminPort?: number;
  /** Compiled programs that are not those of this build. */
  readonly tree?: string;
  readonly nodeOptions?: readonly string[];
}

export interface StartedService {
  readonly running: RunningProcess;
  readonly adminPort: number;
  readonly adminUrl: string;
  /** Fails with its last lines when it ends before, or takes longer. */
  readonly untilReady: (deadlineMs?: number) => Promise<void>;
  /** That it runs, whether or not it can do its work. */
  readonly untilAlive: () => Promise<void>;
}

/** Starts a compiled service as a process of its own, as production does. */
export async function startService(options: ServiceOptions, guard?: Guard): Promise<StartedService> {
  const { service, name = service, env, tree, nodeOptions = [], logPath, onLine } = options;
  const { program, settingsPrefix, adminPort: usual } = SERVICES[service];
  const setting = `${settingsPrefix}ADMIN_PORT`;
  const adminPort = options.adminPort ?? Number(env[setting] ?? usual);
  const running = await startProcess(
    {
      name,
      command: process.execPath,
      args: [
        ...nodeOptions,
        '--enable-source-maps',
        tree === undefined ? compiledProgram(program) : join(tree, program),
      ],
      env: { ...env, [setting]: String(adminPort) },
      ...(logPath !== undefined && { logPath }),
      ...(onLine !== undefined && { onLine }),
    },
    guard,
  );
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  const answers = (path: string) => async (): Promise<boolean> =>
    (await fetch(`${adminUrl}${path}`, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) })).status === 200;
  return {
    running,
    adminPort,
    adminUrl,
    untilReady: (deadlineMs = READY_DEADLINE_MS) => waitUntilReady(running, answers('/readyz'), deadlineMs),
    untilAlive: () => waitUntilReady(running, answers('/healthz'), READY_DEADLINE_MS),
  };
}
