import { supervisorEnvironment, type Supervisor } from '../../platform/lifecycle/supervisor.ts';

/** Starts services of the test's process as if `telltale start` had started them. */
export async function supervised<T>(supervisor: Partial<Supervisor>, start: () => Promise<T>): Promise<T> {
  const defaults = { pid: process.pid, dataFolder: '/nonexistent', localPorts: [], storePorts: [] };
  const variables = supervisorEnvironment({ ...defaults, ...supervisor });
  Object.assign(process.env, variables);
  try {
    return await start();
  } finally {
    for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
  }
}
