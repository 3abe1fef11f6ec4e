import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';
import {
  otherServiceEnvPrefixes,
  integerSetting,
  retentionSettings,
  logSettings,
  portSetting,
  postgresSettings,
  archiveSettings,
  redisSettings,
} from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';
import { DEFAULT_RECURRENCE_WINDOW_S } from '../../core/alerts/decide-recurrence.ts';

export const workerSettings = {
  ...logSettings,
  ...redisSettings,
  ...postgresSettings,
  ...archiveSettings,
  TELLTALE_WORKER_HOST: z.string().default('127.0.0.1').describe('address for metrics and health'),
  TELLTALE_WORKER_ADMIN_PORT: portSetting.default(SERVICES.worker.adminPort).describe('port for metrics and health'),
  TELLTALE_WORKER_LEASE_MS: integerSetting(500, 60_000)
    .default(3000)
    .describe('lease duration: how long until the shards of a failed worker are taken over'),
  TELLTALE_WORKER_ALERTS_KEEP_S: integerSetting(3600, 31_622_400)
    .default(86_400)
    .describe(
      'how long stored alerts stay in Redis for subscribers that reconnect; at least `TELLTALE_BROADCASTER_WINDOW_S`',
    ),
  // The alert log needs the previous alert's record, which is pruned after an hour.
  TELLTALE_WORKER_RECURRENCE_WINDOW_S: integerSetting(1, 3600)
    .default(DEFAULT_RECURRENCE_WINDOW_S)
    .describe(
      'an alert that returns within this time is another crossing of the same limit; at most 60 for on/off values',
    ),
  TELLTALE_WORKER_WAIT_REPLICAS: integerSetting(0, 5)
    .optional()
    .describe(
      'Redis replicas that must confirm an alert before the worker checkpoints past its cause; by default one, while there is one',
    ),
  TELLTALE_WORKER_WAIT_MS: integerSetting(1, 1500).default(500).describe('timeout for that confirmation'),
  TELLTALE_WORKER_WAIT_BEFORE_ALERTS: z
    .stringbool()
    .default(false)
    .describe(
      'whether those replicas must also answer before an alert is published, so that a Redis master that is cut off raises no second copy',
    ),
  TELLTALE_WORKER_PERSIST_LANES: integerSetting(1, 16)
    .default(4)
    .describe('batches stored concurrently; each uses one database connection'),
  TELLTALE_WORKER_READ_COUNT: integerSetting(1, 10_000)
    .default(1000)
    .describe('maximum messages read from a shard at once; fewer if they are large'),
  ...retentionSettings,
  TELLTALE_WORKER_PACK_AFTER_DAYS: integerSetting(0, 3650)
    .default(1)
    .describe(
      'days from the end of a UTC day until its readings are [packed](storage.md#packed-days), if that is enabled',
    ),
  TELLTALE_WORKER_KEEP_DEMO_MINUTES: integerSetting(2, 525_600)
    .default(30)
    .describe(
      "minutes to keep the readings and alerts of the [demo](get-started.md#the-demo)'s stations; its sensors keep at least 25 hours",
    ),
  TELLTALE_WORKER_BATCH_READINGS: integerSetting(1, 100_000)
    .default(40_000)
    .describe('maximum readings stored in one statement; long strings count as several'),
  TELLTALE_WORKER_BATCH_MS: integerSetting(0, 2000)
    .default(1000)
    .describe(
      'how long a small batch waits for more readings, at most; sparse readings wait less, and alerts do not wait',
    ),
};

export type WorkerConfig = z.infer<z.ZodObject<typeof workerSettings>>;

export function loadWorkerConfig(environment: EnvironmentVariables): WorkerConfig {
  return loadConfig({ shape: workerSettings, foreignPrefixes: otherServiceEnvPrefixes('worker') }, environment);
}

export const configuration = { settings: workerSettings, load: loadWorkerConfig };
