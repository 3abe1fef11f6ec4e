import { z } from 'zod';
import { isValidCapSender } from '../../core/alerts/cap.ts';
import { SERVICES } from '../../contracts/services.ts';
import {
  otherServiceEnvPrefixes,
  httpServerSettings,
  integerSetting,
  logSettings,
  networksSetting,
  portSetting,
  redisSettings,
  serviceAuthSettings,
} from '../../platform/config/fragments.ts';
import { parseOrigin } from '../../platform/http/origin.ts';
import { ConfigError, loadConfig } from '../../platform/config/load-config.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';

const origins = z.string().transform((text, context) =>
  text.split(',').map((part) => {
    const origin = parseOrigin(part.trim());
    if (origin === undefined) {
      context.addIssue(
        `"${part.trim()}" is not an origin: list each one, such as https://alerts.example.org, or * alone for all`,
      );
    }
    return origin ?? '';
  }),
);

export const broadcasterSettings = {
  ...logSettings,
  ...redisSettings,
  ...httpServerSettings,
  ...serviceAuthSettings,
  TELLTALE_BROADCASTER_HOST: z.string().default('127.0.0.1').describe('listen address for subscribers'),
  TELLTALE_BROADCASTER_PORT: portSetting.default(SERVICES.broadcaster.port).describe('listen port for subscribers'),
  TELLTALE_BROADCASTER_SERVICE_PORT: portSetting
    .optional()
    .describe(
      'port for the API and the notifier over mutual TLS, on the same address; needs `TELLTALE_API_SERVICE_TLS_DIR`',
    ),
  TELLTALE_BROADCASTER_ADMIN_HOST: z
    .string()
    .default('127.0.0.1')
    .describe('address for metrics and health; keep it private'),
  TELLTALE_BROADCASTER_ADMIN_PORT: portSetting
    .default(SERVICES.broadcaster.adminPort)
    .describe('port for metrics and health'),
  TELLTALE_BROADCASTER_PUBLIC: z
    .union([z.literal('earthquakes'), z.stringbool()], { error: 'must be earthquakes, true or false' })
    .default(false)
    .describe(
      'what clients without a token get. `earthquakes` (recommended): [earthquakes without device data](alerts.md#access-control); `true`: every alert, with device ids, positions and readings; `false`: nothing, which needs `TELLTALE_BROADCASTER_JWKS_PATH`',
    ),
  TELLTALE_BROADCASTER_JWKS_PATH: z
    .string()
    .optional()
    .describe(
      'JWKS file with the public keys of tokens (P-256, each with a `kid`); changes are picked up within 5 s. If every alert is public, a token only narrows a subscription',
    ),
  TELLTALE_BROADCASTER_TOKEN_AUDIENCE: z
    .string()
    .min(1)
    .default('telltale-alerts')
    .describe('required `aud` of tokens'),
  TELLTALE_BROADCASTER_TOKEN_ISSUER: z
    .string()
    .min(1)
    .optional()
    .meta({ description: 'required `iss` of tokens', defaultText: 'any' }),
  TELLTALE_BROADCASTER_ORIGINS: origins
    .default([])
    .describe('other browser origins that may subscribe, separated by commas; `*` for all'),
  TELLTALE_BROADCASTER_LOCAL_PAGES: z
    .stringbool()
    .default(false)
    .describe(
      '[admit pages on `localhost`](alerts.md#web-pages), and refuse public host names that are not configured; `npm start` sets it if every alert is public',
    ),
  TELLTALE_BROADCASTER_TRUSTED_PROXIES: networksSetting
    .default([])
    .describe('addresses and networks of proxies whose `X-Forwarded-For` is trusted, separated by commas'),
  TELLTALE_BROADCASTER_MAX_CONNECTIONS: integerSetting(1, 1_000_000)
    .default(50_000)
    .describe('maximum connections to this process'),
  TELLTALE_BROADCASTER_MAX_PER_ADDRESS: integerSetting(1, 1_000_000)
    .default(1000)
    .describe('maximum connections per IP address; many phones share a carrier NAT address'),
  TELLTALE_BROADCASTER_MAX_PER_ACCOUNT: integerSetting(1, 1_000_000)
    .default(20)
    .describe('maximum connections per account'),
  TELLTALE_BROADCASTER_CONNECTS_PER_S: integerSetting(1, 100_000)
    .default(500)
    .describe('new connections per second; the rest are queued for up to 8 s'),
  TELLTALE_BROADCASTER_WINDOW_COUNT: integerSetting(1, 1_000_000)
    .default(10_000)
    .describe('alert transitions retained for resuming subscribers, about 3 KB of memory each'),
  TELLTALE_BROADCASTER_WINDOW_S: integerSetting(1, 2_592_000)
    .default(86_400)
    .describe('retention time of those transitions'),
  TELLTALE_BROADCASTER_HEARTBEAT_S: integerSetting(1, 50)
    .default(15)
    .describe(
      'send a heartbeat after this time without an alert; clients notice a dead connection after twice this time',
    ),
  TELLTALE_BROADCASTER_COMPRESSION: z
    .stringbool()
    .default(false)
    .describe('compress alerts for clients that support it (RFC 7692): less traffic for several times the CPU time'),
  TELLTALE_BROADCASTER_CAP_SENDER: z
    .string()
    .refine(isValidCapSender, 'a name without spaces, commas, < and &, such as alerts.example.org')
    .default('telltale.invalid')
    .describe('sender of CAP messages: a name without spaces, commas, `<` and `&`'),
  TELLTALE_BROADCASTER_CAP_SENDER_NAME: z
    .string()
    .min(1)
    .max(200)
    .default('Telltale')
    .describe('display name of the CAP sender'),
  TELLTALE_BROADCASTER_PUBLIC_URL: z
    .url({ protocol: /^https?$/ })
    .optional()
    .meta({
      description: 'public address of the broadcaster, for links in feed and CAP messages',
      defaultText: '`http://` with host and port',
    }),
};

export type BroadcasterConfig = z.infer<z.ZodObject<typeof broadcasterSettings>>;

export function loadBroadcasterConfig(environment: EnvironmentVariables): BroadcasterConfig {
  const config = loadConfig(
    { shape: broadcasterSettings, foreignPrefixes: otherServiceEnvPrefixes('broadcaster') },
    environment,
  );
  if (config.TELLTALE_BROADCASTER_SERVICE_PORT !== undefined && config.TELLTALE_API_SERVICE_TLS_DIR === undefined) {
    throw new ConfigError([
      'TELLTALE_BROADCASTER_SERVICE_PORT needs a certificate: set TELLTALE_API_SERVICE_TLS_DIR to its folder',
    ]);
  }
  const { TELLTALE_BROADCASTER_PUBLIC: publicMode, TELLTALE_BROADCASTER_JWKS_PATH: jwksPath } = config;
  if (publicMode === false && jwksPath === undefined) {
    throw new ConfigError([
      'no client could subscribe: set TELLTALE_BROADCASTER_JWKS_PATH to the public keys of tokens (telltale token makes a pair), ' +
        'or TELLTALE_BROADCASTER_PUBLIC=earthquakes to publish earthquakes without device data ' +
        '(TELLTALE_BROADCASTER_PUBLIC=true publishes every alert in full)',
    ]);
  }
  return config;
}

export const configuration = { settings: broadcasterSettings, load: loadBroadcasterConfig };
