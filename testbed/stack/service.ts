import { join } from 'node:path';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { Child, type Supervision } from './child.ts';

/** A worker is not ready without its database, which a fault may stop for a minute. */
const READY_DEADLINE_MS = 120_000;
const PROBE_TIMEOUT_MS = 2000;

export type Settings = Readonly<Record<string, string>>;

export interface ServiceOptions extends Supervision {
  /** Distinguishes several instances of a service. */
  readonly name?: string | undefined;
  /** Added to this process's environment, from which Telltale's settings are removed. */
  readonly settings?: NodeJS.ProcessEnv;
  /** Compiled tree to run from instead of this build's. */
  readonly tree?: string | undefined;
  readonly nodeOptions?: readonly string[];
  /** A command that replaces itself with the one that follows it. */
  readonly launcher?: readonly string[];
  readonly logFolder?: string;
  readonly onLine?: (line: string) => void;
  /** What a start waits for; `ready` by default. A service is `alive` even while its stores are down. */
  readonly until?: 'ready' | 'alive' | 'spawned';
}

export type Service = Child & {
  readonly adminPort: number;
  readonly adminUrl: string;
  /** Overrides for the next start. */
  extraSettings: Settings;
};

/** Starts a compiled service as a child process, with a free admin port. */
export async function startService(service: ServiceName, options: ServiceOptions): Promise<Service> {
  const { name = service, tree, logFolder, onLine, nodeOptions = [], launcher = [], until = 'ready' } = options;
  const adminPort = await findFreePort();
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  const { program, settingsPrefix } = SERVICES[service];
  const path = tree === undefined ? compiledProgramPath(program) : join(tree, program);
  const [command, ...args] = [...launcher, process.execPath, ...nodeOptions, path];
  const spawn = async (): Promise<RunningProcess> => {
    const env = {
      ...withoutTelltaleSettings(process.env),
      ...options.settings,
      ...instance.extraSettings,
      [`${settingsPrefix}ADMIN_PORT`]: String(adminPort),
    };
    const optional = {
      ...(logFolder !== undefined && { logPath: join(logFolder, `${name}-${Date.now()}.log`) }),
      ...(onLine && { onLine }),
    };
    return await startProcess({ name, command, args, env, ...optional }, options.guard);
  };
  const probeUrl = `${adminUrl}/${until === 'alive' ? 'healthz' : 'readyz'}`;
  const probe = async (): Promise<boolean> =>
    until === 'spawned' || (await fetch(probeUrl, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })).ok;
  const untilReady = (running: RunningProcess) => waitUntilReady(running, probe, READY_DEADLINE_MS);
  const child = new Child({ name, spawn, untilReady }, options);
  const instance: Service = Object.assign(child, { adminPort, adminUrl, extraSettings: {} });
  return await instance.start();
}
