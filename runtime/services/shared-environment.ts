/** Each service rejects the settings of the others, so a process that runs them all gets one set for each. */
import { z } from 'zod';
import { mapServices, SERVICE_NAMES, type ServiceName } from '../../contracts/services.ts';
import {
  serviceEnvironment,
  serviceSettings,
  withoutTelltaleSettings,
  type StackConnections,
} from '../settings/environment.ts';

export const SHARED_PROCESS_NAME = 'services';

const SETTINGS_VARIABLE = 'SETTINGS_BY_SERVICE';
const settingsSchema = z.record(z.enum(SERVICE_NAMES), z.record(z.string(), z.string()));

export function sharedProcessEnvironment(env: NodeJS.ProcessEnv, stores: StackConnections): NodeJS.ProcessEnv {
  const settings = mapServices(({ name }) => serviceSettings(name, env, stores));
  // The worker's threads read their settings from the environment of the process.
  return { ...serviceEnvironment('worker', env, stores), [SETTINGS_VARIABLE]: JSON.stringify(settings) };
}

/** Returns the environment that each service would have in a process of its own. */
export function readServiceEnvironments(env: NodeJS.ProcessEnv): Readonly<Record<ServiceName, NodeJS.ProcessEnv>> {
  const settings = settingsSchema.parse(JSON.parse(env[SETTINGS_VARIABLE] ?? '{}'));
  return mapServices(({ name }) => ({ ...withoutTelltaleSettings(env), ...settings[name] }));
}
