import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';
import { DEFAULT_PROVIDER_SESSION_MAX_AGE_S } from '../../control/identity/sessions/open-session.ts';
import { isCapSender } from '../../core/alerts/cap.ts';
import {
  foreignPrefixes,
  integerSetting,
  jobsSettings,
  keyRingSettings,
  logSettings,
  networksSetting,
  portSetting,
  postgresSettings,
  publicUrlSettings,
  redisSettings,
  serviceTrustSettings,
} from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import type { Environment } from '../../platform/config/read-values.ts';

/** `MX,GT` */
const countries = z.string().transform((text, context) => {
  const codes = text.split(',').flatMap((part) => (part.trim() === '' ? [] : [part.trim().toUpperCase()]));
  for (const code of codes)
    if (!/^[A-Z]{2}$/.test(code)) context.addIssue(`"${code}" is no country in two letters, such as MX`);
  return codes;
});

export const apiSettings = {
  ...logSettings,
  ...redisSettings,
  ...serviceTrustSettings,
  ...postgresSettings,
  ...keyRingSettings,
  ...jobsSettings,
  TELLTALE_API_HOST: z.string().default('127.0.0.1').describe('address of the console and the API'),
  TELLTALE_API_PORT: portSetting.default(SERVICES.api.port).describe('port of that address'),
  TELLTALE_API_ADMIN_HOST: z.string().default('127.0.0.1').describe('address for metrics and health; keep it private'),
  TELLTALE_API_ADMIN_PORT: portSetting.default(SERVICES.api.adminPort).describe('port for metrics and health'),
  ...publicUrlSettings,
  TELLTALE_API_PUBLIC_PAGE: z
    .stringbool()
    .default(false)
    .describe('`true`: anybody can see earthquakes at `/public` and subscribe to an area'),
  TELLTALE_API_TRUSTED_PROXIES: networksSetting
    .default([])
    .describe('addresses and networks of proxies whose `X-Forwarded-For` is trusted, separated by commas'),
  TELLTALE_API_TOKENS_DIR: z
    .string()
    .min(1)
    .default('.telltale/tokens')
    .describe('folder of the signing key of tokens, created if missing'),
  TELLTALE_API_ALERTS_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .default(`http://127.0.0.1:${SERVICES.broadcaster.port}`)
    .describe('address of a broadcaster'),
  TELLTALE_API_INGEST_URL: z
    .url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' })
    .optional()
    .describe('address of an ingest, for phones that measure in a page of the console'),
  TELLTALE_API_ALERTS_AUDIENCE: z
    .string()
    .min(1)
    .default('telltale-alerts')
    .describe('`TELLTALE_BROADCASTER_TOKEN_AUDIENCE` of that broadcaster'),
  TELLTALE_API_CAP_SENDER: z
    .string()
    .refine(isCapSender, 'a name without spaces, commas, < and &, such as alerts.example.org')
    .default('telltale.invalid')
    .describe('same as `TELLTALE_BROADCASTER_CAP_SENDER`'),
  TELLTALE_API_CAP_SENDER_NAME: z
    .string()
    .min(1)
    .max(200)
    .default('Telltale')
    .describe('name of that sender for people'),
  TELLTALE_API_SIGN_INS_PER_MINUTE: integerSetting(1, 1000)
    .default(5)
    .describe('wrong passwords from one address for one account before it has to wait; the wait doubles each time'),
  TELLTALE_API_SIGN_UP: z
    .enum(['open', 'closed'])
    .default('closed')
    .describe('`open`: anybody can make an account, which sees nothing until an admin gives it zones'),
  TELLTALE_API_ADMINS_NEED_TWO_FACTORS: z
    .stringbool()
    .default(true)
    .describe('whether admins need a second factor if `TELLTALE_API_PUBLIC_URL` is set and is not a loopback address'),
  TELLTALE_API_GEOIP_PATH: z
    .string()
    .min(1)
    .optional()
    .describe('MaxMind DB file (GeoLite2 City or Country) with the countries of addresses; read again when it changes'),
  TELLTALE_API_REFUSED_COUNTRIES: countries
    .default([])
    .describe('countries that may not use the API and the console, such as `KP,XX`; needs that file'),
  TELLTALE_API_LIMIT_STRANGERS_PER_MIN: integerSetting(1, 1_000_000)
    .default(600)
    .describe('requests a minute from one address without signing in; a quarter of them within 5 s'),
  TELLTALE_API_LIMIT_PEOPLE_PER_MIN: integerSetting(1, 1_000_000)
    .default(3000)
    .describe('requests a minute of an account or a token; one in 50 may be an export, import or back-test'),
  TELLTALE_API_BLOCK_AFTER_REFUSED: integerSetting(1, 1_000_000)
    .default(100)
    .describe('refused requests within an hour after which a visitor is blocked'),
  TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES: integerSetting(1, 1_000_000)
    .default(30)
    .describe('the same for pages that do not exist'),
  TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS: integerSetting(1, 1_000_000)
    .default(10)
    .describe('the same for wrong passwords'),
  TELLTALE_API_BLOCK_FIRST_S: integerSetting(1, 86_400)
    .default(600)
    .describe('length of the first block; each one is twice as long as the one before'),
  TELLTALE_API_BLOCK_LONGEST_S: integerSetting(1, 31_622_400).default(604_800).describe('longest block'),
  TELLTALE_API_OIDC_ISSUER: z
    .url({ protocol: /^https?$/ })
    .refine(isSafeIssuer, 'must be an https:// URL')
    .optional()
    .describe('OpenID Connect provider with which people can sign in'),
  TELLTALE_API_OIDC_CLIENT_ID: z.string().min(1).default('telltale').describe('client id at that provider'),
  TELLTALE_API_OIDC_CLIENT_SECRET: z.string().min(1).optional().describe('client secret at that provider'),
  TELLTALE_API_OIDC_CLIENT_AUTH: z
    .enum(['auto', 'client_secret_basic', 'client_secret_post'])
    .default('auto')
    .describe('`client_secret_basic` or `client_secret_post`; `auto` posts the secret if the provider offers that'),
  TELLTALE_API_OIDC_SESSION_MAX_AGE_S: integerSetting(300, 31_622_400)
    .default(DEFAULT_PROVIDER_SESSION_MAX_AGE_S)
    .describe('time after which a single sign-on session ends, even while it is in use'),
  TELLTALE_API_OIDC_NAME: z
    .string()
    .min(1)
    .max(50)
    .default('OpenID')
    .describe('name of that provider on the sign-in page'),
  TELLTALE_API_DATABASE_CONNECTIONS: integerSetting(1, 100)
    .default(8)
    .describe('database connections; 1 for the embedded database'),
};

/** On this machine nobody listens in between. */
function isSafeIssuer(text: string): boolean {
  const { protocol, hostname } = new URL(text);
  return protocol === 'https:' || ['localhost', '127.0.0.1', '[::1]'].includes(hostname);
}

export type ApiConfig = z.infer<z.ZodObject<typeof apiSettings>>;

export function loadApiConfig(environment: Environment): ApiConfig {
  return loadConfig({ shape: apiSettings, foreignPrefixes: foreignPrefixes('api') }, environment);
}

export const configuration = { settings: apiSettings, load: loadApiConfig };
