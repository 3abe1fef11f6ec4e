import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../contracts/services.ts';
import type { PartName } from '../../core/health/restarts.ts';
import { SERVICE_MEMORY_OPTIONS, SHARED_MEMORY_OPTIONS, type MemoryOptions } from '../process/small-memory.ts';
import { serviceEnvironment, type StackConnections } from '../settings/environment.ts';
import { SHARED_PROCESS_NAME, sharedProcessEnvironment } from './shared-environment.ts';

/** These services run at lower CPU priority, so that page views and reports cannot delay alerts. */
const LOW_PRIORITY_SERVICES: readonly ServiceName[] = ['api', 'jobs'];

export interface ServiceProcessPlan {
  readonly name: PartName;
  readonly services: readonly ServiceName[];
  readonly program: string;
  readonly env: NodeJS.ProcessEnv;
  readonly memory: MemoryOptions;
  readonly hasLowPriority: boolean;
}

/** Downstream services start first, so that the shutdown, in reverse order, stops intake before the rest drains. */
export function planSeparateProcesses(env: NodeJS.ProcessEnv, stores: StackConnections): ServiceProcessPlan[] {
  return SERVICE_NAMES.toReversed().map((service) => ({
    name: service,
    services: [service],
    program: SERVICES[service].program,
    env: serviceEnvironment(service, env, stores),
    memory: SERVICE_MEMORY_OPTIONS[service],
    hasLowPriority: LOW_PRIORITY_SERVICES.includes(service),
  }));
}

export function planSharedProcess(env: NodeJS.ProcessEnv, stores: StackConnections): ServiceProcessPlan {
  return {
    name: SHARED_PROCESS_NAME,
    services: SERVICE_NAMES,
    program: 'runtime/services/shared-main.js',
    env: sharedProcessEnvironment(env, stores),
    memory: SHARED_MEMORY_OPTIONS,
    hasLowPriority: false,
  };
}
