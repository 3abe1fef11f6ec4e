import { availableParallelism } from 'node:os';
import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';
import { MAX_CLOCK_AHEAD_MS } from '../../contracts/redis/shard-epoch.ts';
import {
  httpServerSettings,
  integerSetting,
  logSettings,
  networksSetting,
  portSetting,
  redisSettings,
} from '../../platform/config/fragments.ts';

const ratePerS = integerSetting(1, 1_000_000);

const ratesByClass = z.string().transform((text, context): ReadonlyMap<string, number> => {
  const rates = new Map<string, number>();
  for (const part of text.split(',')) {
    const match = /^ *([a-z]+) *= *([1-9][0-9]{0,5}) *$/.exec(part);
    if (match?.[1] === undefined) context.addIssue('must be like "mobile=10,fixed=50"');
    else rates.set(match[1], Number(match[2]));
  }
  return rates;
});

export const ingestSettings = {
  ...logSettings,
  ...redisSettings,
  ...httpServerSettings,
  TELLTALE_INGEST_HOST: z.string().default('127.0.0.1').describe('listen address for devices'),
  TELLTALE_INGEST_PORT: portSetting.default(SERVICES.ingest.port).describe('listen port for devices'),
  TELLTALE_INGEST_ADMIN_HOST: z
    .string()
    .default('127.0.0.1')
    .describe('address for metrics and health; keep it private'),
  TELLTALE_INGEST_ADMIN_PORT: portSetting.default(SERVICES.ingest.adminPort).describe('port for metrics and health'),
  TELLTALE_INGEST_VERIFIER: z
    .enum(['node', 'noble'])
    .default('node')
    .describe('`noble` is the reference implementation, about 30 times slower'),
  TELLTALE_INGEST_VERIFY_THREADS: integerSetting(1, 256)
    .default(Math.max(1, availableParallelism() - 1))
    .meta({ description: 'signature verification threads', defaultText: 'cores − 1' }),
  TELLTALE_INGEST_FRESHNESS_LATE_S: integerSetting(1, 86_400).default(300).describe('maximum age of a signature'),
  TELLTALE_INGEST_FRESHNESS_EARLY_S: integerSetting(0, MAX_CLOCK_AHEAD_MS / 1000)
    .default(30)
    .describe('how far in the future a signature may be dated'),
  TELLTALE_INGEST_MAX_HOLD_S: integerSetting(1, 604_800)
    .default(86_400)
    .describe('how long a gateway may hold a JWS or COSE envelope'),
  TELLTALE_INGEST_MAX_READING_AGE_S: integerSetting(60, 31_622_400)
    .default(604_800)
    .describe('how much older than its signature a reading may be'),
  TELLTALE_INGEST_MAX_BACKLOG: integerSetting(1, 100_000_000)
    .default(65_536)
    .describe('maximum unstored messages per shard before devices get 503; see [Redis](own-servers.md#redis)'),
  TELLTALE_INGEST_LINGER_MS: integerSetting(0, 1000)
    .default(0)
    .describe('longest wait of a message for others; [saves CPU time, and delays alerts](install.md#linger)'),
  TELLTALE_INGEST_WAIT_REPLICAS: integerSetting(0, 5)
    .optional()
    .describe(
      'replicas of Redis that must have a reading before it is acknowledged; by default [one, while there is one](reliability.md#replicas-of-redis)',
    ),
  TELLTALE_INGEST_WAIT_MS: integerSetting(1, 1500)
    .default(500)
    .describe('timeout for those replicas; after it, devices get 503 and retry'),
  TELLTALE_INGEST_WAIT_FOR: z
    .enum(['memory', 'disk'])
    .default('memory')
    .describe('`disk`: replicas and the server must also have synced it to disk (Redis 7.2)'),
  TELLTALE_INGEST_REPLAY_WINDOW: integerSetting(64, 65_536)
    .refine((value) => value % 8 === 0, 'must be a multiple of 8')
    .default(2048)
    .describe('size of the replay window per key, in nonces; a multiple of 8'),
  TELLTALE_INGEST_REQUEST_WAIT_S: integerSetting(0, 30)
    .default(5)
    .describe('how long an enrolment or new key waits for its result; 0 responds with 202 immediately'),
  TELLTALE_INGEST_LIMIT_DEVICE_PER_S: ratePerS
    .default(50)
    .describe('requests a second per device, averaged over a minute; twice as many within one second'),
  TELLTALE_INGEST_LIMIT_CLASSES: ratesByClass
    .default(new Map())
    .describe('different rates for classes of devices, such as `mobile=10,fixed=50`'),
  TELLTALE_INGEST_LIMIT_ADDRESS_PER_S: ratePerS
    .default(1000)
    .describe('requests a second from one address; an IPv6 /64 counts as one'),
  TELLTALE_INGEST_LIMIT_OVERALL_PER_S: ratePerS.default(50_000).describe('requests a second to one ingest process'),
  TELLTALE_INGEST_BLOCK_AFTER: integerSetting(1, 1_000_000)
    .default(20)
    .describe('failures within about two minutes after which an address, or a device at an address, is blocked'),
  TELLTALE_INGEST_BLOCK_FIRST_S: integerSetting(1, 86_400)
    .default(60)
    .describe('length of the first block; each one is twice as long as the one before'),
  TELLTALE_INGEST_BLOCK_LONGEST_S: integerSetting(1, 604_800).default(86_400).describe('maximum length of a block'),
  TELLTALE_INGEST_MAX_REJECTION_DELAY_MS: integerSetting(0, 5000)
    .default(5000)
    .describe('longest delay of a rejection during a [flood](security.md#floods); 0 disables delays'),
  TELLTALE_INGEST_TRUSTED_PROXIES: networksSetting
    .default([])
    .describe('addresses and networks of proxies whose `X-Forwarded-For` is trusted, separated by commas'),
  TELLTALE_INGEST_TLS_CERT_PATH: z
    .string()
    .optional()
    .describe('PEM certificate file; together with the key file it enables TLS'),
  TELLTALE_INGEST_TLS_KEY_PATH: z.string().optional().describe('PEM private key file'),
  TELLTALE_INGEST_TLS_CLIENT_CA_PATH: z
    .string()
    .optional()
    .describe('PEM file with the CAs for client certificates, which remain optional'),
  MQTT_URL: z
    .url({ protocol: /^(mqtts?|wss?)$/, error: 'must be an mqtt:// or mqtts:// URL' })
    .optional()
    .describe('MQTT broker; without it, ingest accepts only HTTP'),
  TELLTALE_INGEST_MQTT_CONNECTIONS: integerSetting(1, 256)
    .default(32)
    .describe('connections to the broker, each with one message at a time'),
  TELLTALE_INGEST_MQTT_CLIENT_ID: z
    .string()
    .regex(/^[A-Za-z0-9_-]{1,64}$/, 'letters, digits, hyphen and underscore')
    .default('_telltale-ingest')
    .describe(
      'client id prefix for these connections. Use a different one for each ingest process, because the broker keeps a session for each. Device ids never start with `_`',
    ),
  TELLTALE_INGEST_MQTT_GROUP: z
    .string()
    .regex(/^[A-Za-z0-9_-]{1,64}$/, 'letters, digits, hyphen and underscore')
    .optional()
    .describe(
      'group of the shared subscription, the same for all ingest processes; by default [a secret one](mqtt.md#set-up-mosquitto)',
    ),
};

export type IngestSettings = z.infer<z.ZodObject<typeof ingestSettings>>;
