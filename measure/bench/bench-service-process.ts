import { join } from 'node:path';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import { serviceEnvironment, type StackConnections } from '../../runtime/settings/environment.ts';
import { startService } from '../../runtime/servers/start-service.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';

const STOP_DEADLINE_MS = 10_000;

export interface BenchServiceProcess extends AsyncDisposable {
  readonly adminPort: number;
  readonly pid: number;
  readonly untilReady: () => Promise<void>;
}

export interface BenchServiceOptions {
  readonly name: ServiceName;
  readonly stores: StackConnections;
  readonly folder: string;
  readonly guard: OrphanProcessGuard;
  readonly port?: number | undefined;
  /** Compiled tree to run from instead of this build's. */
  readonly tree?: string | undefined;
  /** Extra environment variables. */
  readonly settings?: Readonly<Record<string, string>>;
}

/**
 * Starts a compiled service as a child process. It inherits its settings from the environment, except for addresses.
 */
export async function startBenchService(options: BenchServiceOptions): Promise<BenchServiceProcess> {
  const { name, stores, folder, guard, port, tree, settings = {} } = options;
  const { settingsPrefix } = SERVICES[name];
  const { running, adminPort, untilReady } = await startService(
    {
      service: name,
      ...(tree !== undefined && { tree }),
      adminPort: await findFreePort(),
      env: {
        ...serviceEnvironment(name, process.env, stores),
        ...settings,
        ...(port !== undefined && { [`${settingsPrefix}HOST`]: '127.0.0.1', [`${settingsPrefix}PORT`]: String(port) }),
      },
      logPath: join(folder, `${name}.log`),
    },
    guard,
  );
  return {
    adminPort,
    pid: running.pid,
    untilReady,
    [Symbol.asyncDispose]: async () => {
      const { code } = await running.stop(STOP_DEADLINE_MS);
      if (code !== 0) console.error(running.failure('did not exit cleanly').message);
    },
  };
}
