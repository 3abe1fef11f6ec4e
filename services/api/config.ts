import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';
import { DEFAULT_SSO_SESSION_MAX_AGE_S } from '../../control/identity/sessions/open-session.ts';
import { fdsnNetworkSetting } from '../../contracts/operations/fdsn-network.ts';
import { isValidCapSender } from '../../core/alerts/cap.ts';
import { ROLES, type Role } from '../../core/roles.ts';
import {
  otherServiceEnvPrefixes,
  integerSetting,
  jobQueueSettings,
  keyRingSettings,
  logSettings,
  networksSetting,
  portSetting,
  postgresSettings,
  archiveSettings,
  publicUrlSettings,
  redisSettings,
  serviceAuthSettings,
} from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import { outboundSettings, withStandardProxy } from '../../platform/config/outbound-settings.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';

/** Comma-separated country codes, such as `MX,GT`. */
const countries = z.string().transform((text, context) => {
  const codes = text.split(',').flatMap((part) => (part.trim() === '' ? [] : [part.trim().toUpperCase()]));
  for (const code of codes)
    if (!/^[A-Z]{2}$/.test(code)) context.addIssue(`"${code}" is not a two-letter country code, such as MX`);
  return codes;
});

const ROLE_LIMIT = /^\s*(\w+)\s*=\s*([1-9]\d{0,5})\s*$/;

/** Comma-separated limits, such as `viewer=300,operator=1000`. */
const roleLimits = z.string().transform((text, context) => {
  const limits: Partial<Record<Role, number>> = {};
  for (const part of text.split(',').filter((each) => each.trim() !== '')) {
    const [, name, perMinute] = ROLE_LIMIT.exec(part) ?? [];
    const role = ROLES.find((each) => each === name);
    if (role === undefined)
      context.addIssue(`"${part}" is not a role (${ROLES.join(', ')}) with a limit of 1 to 999999, such as viewer=300`);
    else if (role in limits) context.addIssue(`${role} has two limits: remove one`);
    else limits[role] = Number(perMinute);
  }
  return limits;
});

const pushServiceOrigin = z
  .url({ protocol: /^https?$/, error: 'must be URLs such as https://push.example.org, separated by commas' })
  .transform((url) => new URL(url).origin);

export const apiSettings = {
  ...logSettings,
  ...redisSettings,
  ...serviceAuthSettings,
  ...postgresSettings,
  ...archiveSettings,
  ...keyRingSettings,
  ...jobQueueSettings,
  ...outboundSettings,
  TELLTALE_API_HOST: z.string().default('127.0.0.1').describe('listen address of the console and the API'),
  TELLTALE_API_PORT: portSetting.default(SERVICES.api.port).describe('listen port of the console and the API'),
  TELLTALE_API_ADMIN_HOST: z.string().default('127.0.0.1').describe('address for metrics and health; keep it private'),
  TELLTALE_API_ADMIN_PORT: portSetting.default(SERVICES.api.adminPort).describe('port for metrics and health'),
  ...publicUrlSettings,
  TELLTALE_API_PUBLIC_PAGE: z
    .stringbool()
    .default(false)
    .describe('`true` keeps the [public page](residents.md#switch-the-page-on) on, whatever the console says'),
  TELLTALE_API_TRUSTED_PROXIES: networksSetting
    .default([])
    .describe('addresses and networks of proxies whose `X-Forwarded-For` is trusted, separated by commas'),
  TELLTALE_API_TOKENS_DIR: z
    .string()
    .min(1)
    .default('.telltale/tokens')
    .describe('directory of the token signing key, created if missing'),
  TELLTALE_API_ALERTS_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .default(`http://127.0.0.1:${SERVICES.broadcaster.port}`)
    .describe('URL of the broadcaster'),
  TELLTALE_API_INGEST_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .optional()
    .describe('URL of the ingest service, for phones that measure in the browser'),
  TELLTALE_API_INGEST_PUBLIC_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .optional()
    .describe(
      "URL at which devices and gateways reach ingest; by default the console's scheme and host with the port of ingest",
    ),
  TELLTALE_API_ALERTS_AUDIENCE: z
    .string()
    .min(1)
    .default('telltale-alerts')
    .describe('`TELLTALE_BROADCASTER_TOKEN_AUDIENCE` of the broadcaster'),
  TELLTALE_API_CAP_SENDER: z
    .string()
    .refine(isValidCapSender, 'a name without spaces, commas, < and &, such as alerts.example.org')
    .default('telltale.invalid')
    .describe('same as `TELLTALE_BROADCASTER_CAP_SENDER`'),
  TELLTALE_API_CAP_SENDER_NAME: z
    .string()
    .min(1)
    .max(200)
    .default('Telltale')
    .describe('display name of the CAP sender'),
  TELLTALE_FDSN_NETWORK: fdsnNetworkSetting,
  TELLTALE_API_PUSH_MAX_SUBSCRIBERS: integerSetting(0, 1_000_000)
    .default(50_000)
    .describe('browsers that may subscribe to push on the public page'),
  TELLTALE_API_PUSH_PER_HOUR: integerSetting(1, 1_000_000)
    .default(1000)
    .describe('push subscriptions per hour and address, and as many tests'),
  TELLTALE_API_PUSH_SERVICES: z
    .string()
    .transform((text) => text.split(',').map((part) => part.trim()))
    .pipe(z.array(pushServiceOrigin))
    .default([])
    .describe(
      'push services to accept besides those of Google, Mozilla, Apple and Microsoft, separated by commas, such as https://push.example.org',
    ),
  TELLTALE_API_SIGN_INS_PER_MINUTE: integerSetting(1, 1000)
    .default(5)
    .describe('failed sign-ins per minute, address and account before a lockout; each lockout is twice as long'),
  TELLTALE_API_SIGN_UP: z
    .enum(['open', 'closed'])
    .default('closed')
    .describe('`open`: anyone can create an account, which has no access until an admin gives it zones'),
  TELLTALE_API_ADMINS_NEED_TWO_FACTORS: z
    .stringbool()
    .default(true)
    .describe(
      'whether admins must use two-factor authentication if `TELLTALE_API_PUBLIC_URL` is set and is not a loopback address',
    ),
  TELLTALE_API_GEOIP_PATH: z
    .string()
    .min(1)
    .optional()
    .describe('MaxMind DB file (GeoLite2 City or Country) for IP geolocation; reloaded when it changes'),
  TELLTALE_API_REFUSED_COUNTRIES: countries
    .default([])
    .describe('countries blocked from the API and the console, such as `KP,XX`; needs `TELLTALE_API_GEOIP_PATH`'),
  TELLTALE_API_LIMIT_STRANGERS_PER_MIN: integerSetting(1, 1_000_000)
    .default(600)
    .describe('unauthenticated requests per minute and address; up to a quarter within 5 s'),
  TELLTALE_API_LIMIT_PEOPLE_PER_MIN: integerSetting(1, 1_000_000)
    .default(3000)
    .describe('requests per minute per account or API token; one in 50 may be an export, import or backtest'),
  TELLTALE_API_LIMIT_ROLES_PER_MIN: roleLimits
    .default({})
    .describe('[limits by role](security.md#limits-by-role), such as `viewer=300,operator=1000`; none by default'),
  TELLTALE_API_BLOCK_AFTER_REFUSED: integerSetting(1, 1_000_000)
    .default(100)
    .describe('rejected requests per hour after which a client is blocked'),
  TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES: integerSetting(1, 1_000_000)
    .default(30)
    .describe('requests for unknown paths per hour after which a client is blocked'),
  TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS: integerSetting(1, 1_000_000)
    .default(10)
    .describe('failed sign-ins per hour after which a client is blocked'),
  TELLTALE_API_BLOCK_FIRST_S: integerSetting(1, 86_400)
    .default(600)
    .describe('duration of the first automatic block; doubles with each repeat'),
  TELLTALE_API_BLOCK_LONGEST_S: integerSetting(1, 31_622_400)
    .default(604_800)
    .describe('maximum duration of an automatic block'),
  TELLTALE_API_OIDC_ISSUER: z
    .url({ protocol: /^https?$/ })
    .refine(isSafeIssuer, 'must be an https:// URL')
    .optional()
    .describe('issuer URL of the OpenID Connect provider for single sign-on'),
  TELLTALE_API_OIDC_CLIENT_ID: z.string().min(1).default('telltale').describe('OpenID Connect client id'),
  TELLTALE_API_OIDC_CLIENT_SECRET: z.string().min(1).optional().describe('OpenID Connect client secret'),
  TELLTALE_API_OIDC_CLIENT_AUTH: z
    .enum(['auto', 'client_secret_basic', 'client_secret_post'])
    .default('auto')
    .describe('`client_secret_basic` or `client_secret_post`; `auto` posts the secret if the provider offers that'),
  TELLTALE_API_OIDC_SESSION_MAX_AGE_S: integerSetting(300, 31_622_400)
    .default(DEFAULT_SSO_SESSION_MAX_AGE_S)
    .describe('time after which a single sign-on session ends, even while it is in use'),
  TELLTALE_API_OIDC_NAME: z
    .string()
    .min(1)
    .max(50)
    .default('OpenID')
    .describe('provider name shown on the sign-in page'),
  TELLTALE_API_DATABASE_CONNECTIONS: integerSetting(1, 100)
    .default(8)
    .describe('database connections; 1 for the embedded database'),
};

/** Plain HTTP is safe only on loopback. */
function isSafeIssuer(text: string): boolean {
  const { protocol, hostname } = new URL(text);
  return protocol === 'https:' || ['localhost', '127.0.0.1', '[::1]'].includes(hostname);
}

export type ApiConfig = z.infer<z.ZodObject<typeof apiSettings>>;

export function loadApiConfig(environment: EnvironmentVariables): ApiConfig {
  return loadConfig(
    { shape: apiSettings, foreignPrefixes: otherServiceEnvPrefixes('api') },
    withStandardProxy(environment),
  );
}

export const configuration = { settings: apiSettings, load: loadApiConfig };
