import { resolve } from 'node:path';
import { z } from 'zod';
import { lanHostSchema } from '../../contracts/api/network-access.ts';
import { mapServices, SERVICE_PORTS, SERVICES, type ServiceName } from '../../contracts/services.ts';
import { hostListSetting, redisUrlSetting } from '../../platform/config/fragments.ts';
import { explainSettingIssue } from '../../platform/config/explain-issue.ts';
import { readSettingValues } from '../../platform/config/read-values.ts';
import { CommandFailure } from '../process/failure.ts';

const port = (defaultPort: number) => z.coerce.number().int().min(1).max(65535).default(defaultPort);

export const stackSettingsShape = {
  DATABASE_URL: hostListSetting(z.url(), 'must be a postgres:// URL').optional(),
  REDIS_URL: redisUrlSetting.optional(),
  MQTT_URL: z.url().optional(),
  TELLTALE_DEV_DIR: z.string().min(1).default('.telltale').describe('folder for data, keys and secrets'),
  TELLTALE_DEV_BACKUP_DIR: z.string().min(1).optional().meta({
    description: 'folder for the [nightly backups](backup.md#nightly-backups), or `off`',
    defaultText: '`backups` in the data folder',
  }),
  TELLTALE_DEV_LAN_HOST: lanHostSchema.optional().meta({
    description:
      "this machine's name or IPv4 address, to [serve sensors and browsers on the LAN](get-started.md#lan-access)",
    defaultText: 'none: only this machine can connect',
  }),
  TELLTALE_DEV_REDIS_PORT: port(6390).describe('port of the embedded Redis, unless you set `REDIS_URL`'),
  TELLTALE_DEV_POSTGRES_PORT: port(5440).describe('port of the embedded database, unless you set `DATABASE_URL`'),
  TELLTALE_DEV_MQTT_PORT: port(1884).describe('port of the embedded MQTT broker, unless you set `MQTT_URL`'),
  TELLTALE_DEV_GATEWAY_PORT: port(8083).describe('HTTP port of the gateway that `--gateway` starts'),
};

/** Listen addresses by service. */
type ServiceAddresses = {
  readonly [Name in ServiceName]: {
    readonly host: string;
    readonly port: (typeof SERVICES)[Name] extends { readonly port: number } ? number : undefined;
    readonly adminPort: number;
  };
};

const ownSchema = z.object(stackSettingsShape);

/** Settings that the development stack reads itself; all others are passed through to the services. */
export type StackSettings = z.infer<typeof ownSchema> & {
  readonly services: ServiceAddresses;
};

const schema = z.object({
  ...stackSettingsShape,
  ...Object.fromEntries(
    Object.values(SERVICES).map(({ settingsPrefix }) => [`${settingsPrefix}HOST`, z.string().default('127.0.0.1')]),
  ),
  ...Object.fromEntries(Object.entries(SERVICE_PORTS).map(([name, defaultPort]) => [name, port(defaultPort)])),
});

export function parseStackSettings(env: NodeJS.ProcessEnv): StackSettings {
  const { values, problems } = readSettingValues(Object.keys(schema.shape), env);
  if (problems.length > 0) throw new CommandFailure(problems.join('\n'));
  const parsed = schema.safeParse(values);
  if (!parsed.success) {
    throw new CommandFailure(parsed.error.issues.map((issue) => explainSettingIssue(issue, values)).join('\n'));
  }
  const own = ownSchema.parse(values);
  const all: Readonly<Record<string, unknown>> = parsed.data;
  const services = mapServices(({ settingsPrefix, port: publicPort }) => ({
    host: String(all[`${settingsPrefix}HOST`]),
    port: publicPort === undefined ? undefined : Number(all[`${settingsPrefix}PORT`]),
    adminPort: Number(all[`${settingsPrefix}ADMIN_PORT`]),
  }));
  return { ...own, TELLTALE_DEV_DIR: resolve(own.TELLTALE_DEV_DIR), services: services as ServiceAddresses };
}
