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
  archiveSettings,
  publicUrlSettings,
  redisSettings,
  serviceAuthSettings,
} from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import { httpUrl, outboundSettings, withStandardProxy } from '../../platform/config/outbound-settings.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';

export const notifierSettings = {
  ...logSettings,
  ...redisSettings,
  ...serviceAuthSettings,
  ...postgresSettings,
  ...archiveSettings,
  ...jobQueueSettings,
  ...keyRingSettings,
  ...publicUrlSettings,
  TELLTALE_NOTIFIER_HOST: z.string().default('127.0.0.1').describe('address for metrics and health'),
  TELLTALE_NOTIFIER_ADMIN_PORT: portSetting
    .default(SERVICES.notifier.adminPort)
    .describe('port for metrics and health'),
  TELLTALE_NOTIFIER_JOBS: integerSetting(1, 200)
    .default(16)
    .describe('concurrent sends per channel, unless the channel sets its own limit'),
  TELLTALE_NOTIFIER_MAP_WAIT_MS: integerSetting(0, 60_000)
    .default(300)
    .describe('milliseconds that an earthquake email waits for its map before it is sent without one'),
  ...outboundSettings,
  TELLTALE_NOTIFIER_SMTP_PROXY: httpUrl
    .optional()
    .describe('HTTP proxy through which mail servers are reached, with CONNECT'),
  TELLTALE_NOTIFIER_INGEST_URL: httpUrl
    .optional()
    .describe(
      'URL of the ingest service, which receives a signed test reading every 10 s as an end-to-end health probe',
    ),
  TELLTALE_NOTIFIER_BROADCASTER_URL: httpUrl
    .optional()
    .describe('URL of a broadcaster, which is polled to confirm that the test reading arrived'),
  TELLTALE_NOTIFIER_HEARTBEAT_URL: httpUrl
    .optional()
    .describe(
      'URL that gets a GET every 30 s while the pipeline works, such as a Healthchecks or Uptime Kuma push URL',
    ),
  TELLTALE_NOTIFIER_HEALTH_NOTICES: z
    .stringbool()
    .default(true)
    .describe('notify global admins when health degrades and recovers'),
  TELLTALE_NOTIFIER_OUTAGE_SETTLE_S: integerSetting(1, 3600)
    .default(300)
    .describe('seconds that devices have to report once the cause of an outage is gone, before its all-clear'),
  TELLTALE_NOTIFIER_DISK_DIR: z
    .string()
    .min(1)
    .optional()
    .describe(
      "any folder on the database's disk, whose free space is a health check, or none; the default is the data directory of a database on this machine",
    ),
  TELLTALE_NOTIFIER_STREAM_ONLY: z
    .stringbool()
    .default(false)
    .describe('alerts are read from the alert stream, so a rule without a notification route is not a health problem'),
  TELLTALE_NOTIFIER_DATABASE_CONNECTIONS: integerSetting(1, 100)
    .default(6)
    .describe('database connections; 1 for the embedded database'),
};

export type NotifierConfig = z.infer<z.ZodObject<typeof notifierSettings>>;

export function loadNotifierConfig(environment: EnvironmentVariables): NotifierConfig {
  const source = { shape: notifierSettings, foreignPrefixes: otherServiceEnvPrefixes('notifier') };
  return loadConfig(source, withStandardProxy(environment));
}

export const configuration = { settings: notifierSettings, load: loadNotifierConfig };
