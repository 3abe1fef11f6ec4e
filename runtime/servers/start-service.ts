import { join } from 'node:path';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import { fetchText } from '../../platform/http/request-service.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import { startProcess, type ProcessSpec, type RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { compiledProgramPath } from '../settings/compiled.ts';

const READY_DEADLINE_MS = 30_000;
const SLOW_START_NOTICE_MS = 30_000;
const PROBE_TIMEOUT_MS = 2000;

export interface ServiceOptions extends Pick<ProcessSpec, 'env' | 'logPath' | 'onLine'> {
  readonly service: ServiceName;
  /** Process name, to distinguish several instances of a service. */
  readonly name?: string;
  /** Overrides the admin port in `env`. */
  readonly adminPort?: number;
  /** Compiled tree to run from instead of this build's. */
  readonly tree?: string;
  readonly nodeOptions?: readonly string[];
  /** A command that replaces itself with the one that follows it. */
  readonly launcher?: readonly string[];
}

export interface StartedService {
  readonly name: string;
  readonly running: RunningProcess;
  readonly adminPort: number;
  readonly adminUrl: string;
  /** Waits for `/readyz`. Throws with the last output if the service exits or the deadline passes. */
  readonly untilReady: (deadlineMs?: number) => Promise<void>;
  /** Waits for `/healthz`, which passes even while dependencies are down. */
  readonly untilAlive: () => Promise<void>;
}

/** Starts a compiled service as a separate process, as in production. */
export async function startService(options: ServiceOptions, guard?: OrphanProcessGuard): Promise<StartedService> {
  const { service, name = service, env, tree, nodeOptions = [], launcher = [], logPath, onLine } = options;
  const { program, settingsPrefix, adminPort: defaultAdminPort } = SERVICES[service];
  const setting = `${settingsPrefix}ADMIN_PORT`;
  const adminPort = options.adminPort ?? Number(env[setting] ?? defaultAdminPort);
  const path = tree === undefined ? compiledProgramPath(program) : join(tree, program);
  const [command, ...args] = [...launcher, process.execPath, ...nodeOptions, path];
  const running = await startProcess(
    {
      name,
      command,
      args,
      env: { ...env, [setting]: String(adminPort) },
      ...(logPath !== undefined && { logPath }),
      ...(onLine !== undefined && { onLine }),
    },
    guard,
  );
  return watchService(name, running, adminPort);
}

/** For a service in a process that has been started, and that may run other services too. */
export function watchService(name: string, running: RunningProcess, adminPort: number): StartedService {
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  const probe = (path: string) => async (): Promise<boolean> =>
    (await fetchText(`${adminUrl}${path}`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })).status === 200;
  return {
    name,
    running,
    adminPort,
    adminUrl,
    untilReady: (deadlineMs = READY_DEADLINE_MS) => waitUntilReady(running, probe('/readyz'), deadlineMs),
    untilAlive: () => waitUntilReady(running, probe('/healthz'), READY_DEADLINE_MS),
  };
}

/** Has no deadline: giving up on a slow service would also stop those that already deliver alerts. */
export async function waitForService(
  { name, untilReady }: StartedService,
  logPath: string,
  print: (line: string) => void,
): Promise<void> {
  const message = `Still waiting for the ${name} to become ready; see ${logPath}.`;
  const notice = setInterval(() => print(message), SLOW_START_NOTICE_MS);
  try {
    await untilReady(Infinity);
  } finally {
    clearInterval(notice);
  }
}
