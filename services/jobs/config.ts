import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';
import {
  otherServiceEnvPrefixes,
  integerSetting,
  jobQueueSettings,
  keyRingSettings,
  logSettings,
  portSetting,
  postgresSettings,
  redisSettings,
} from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';

const ownSettings = {
  ...logSettings,
  ...redisSettings,
  ...postgresSettings,
  ...keyRingSettings,
  ...jobQueueSettings,
  TELLTALE_JOBS_HOST: z.string().default('127.0.0.1').describe('address for metrics and health'),
  TELLTALE_JOBS_ADMIN_PORT: portSetting.default(SERVICES.jobs.adminPort).describe('port for metrics and health'),
  TELLTALE_JOBS_AT_ONCE: integerSetting(1, 16).default(1).describe('number of concurrent jobs; each can use a core'),
  TELLTALE_JOBS_TIME_LIMIT_S: integerSetting(10, 86_400).default(900).describe('maximum run time of a job'),
  TELLTALE_JOBS_DATABASE_CONNECTIONS: integerSetting(1, 100)
    .default(4)
    .describe('database connections; 1 for the embedded database, where jobs then use at most half of the time'),
};

export type JobsConfig = z.infer<z.ZodObject<typeof ownSettings>>;

export function loadJobsConfig(environment: EnvironmentVariables): JobsConfig {
  return loadConfig({ shape: ownSettings, foreignPrefixes: otherServiceEnvPrefixes('jobs') }, environment);
}

export const configuration = { settings: ownSettings, load: loadJobsConfig };
