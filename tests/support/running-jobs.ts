import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadJobsConfig } from '../../services/jobs/config.ts';
import { startJobs } from '../../services/jobs/service.ts';
import type { ServiceSettings } from './process.ts';
import type { RunningApi } from './running-api.ts';

/** The service for jobs in the process of the test, on the stores and with the keys of an API. Ends when it is disposed of. */
export async function runJobs(api: RunningApi, settings: ServiceSettings = {}): Promise<AsyncDisposable> {
  const { log, server, databaseUrl } = api.stores;
  const resources = new ResourceStack(log);
  const config = loadJobsConfig({
    REDIS_URL: server.url,
    DATABASE_URL: databaseUrl,
    TELLTALE_API_KEY_RING: api.keyRing,
    TELLTALE_JOBS_ADMIN_PORT: String(await findFreePort()),
    ...settings,
  });
  const fail = (error: unknown): never => {
    throw error;
  };
  const disposable = { [Symbol.asyncDispose]: async () => await resources.close() };
  try {
    await startJobs({ config, log, resources, fail });
    return disposable;
  } catch (error) {
    await resources.close();
    throw error;
  }
}
