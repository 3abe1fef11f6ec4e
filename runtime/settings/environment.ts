import { join } from 'node:path';
import { z } from 'zod';
import { SERVICES, type ServiceDescriptor, type ServiceName } from '../../contracts/services.ts';
import { readSettingValues } from '../../platform/config/read-values.ts';
import { DEADLINE_FACTOR_VARIABLES } from '../../platform/lifecycle/deadlines.ts';
import { soloEnvironment } from '../../platform/lifecycle/solo.ts';
import { supervisorEnvironment, type Supervisor } from '../../platform/lifecycle/supervisor.ts';

export interface StackConnections {
  readonly databaseUrl: string;
  readonly redisUrl: string;
  /** Whether Redis starts and stops with the services. */
  readonly ownsRedis?: boolean;
  /** Undefined if MQTT is disabled. */
  readonly broker?: IngestBrokerConfig | undefined;
  /** Data folder of the embedded database. */
  readonly databaseFolder?: string | undefined;
  /** Keys for the services that handle accounts and secrets. */
  readonly people?: StackAuthConfig | undefined;
  readonly supervisor?: Supervisor;
}

export interface StackAuthConfig {
  readonly keyRing: string;
  readonly tokensFolder: string;
  /** False for the embedded database, where all connections share one session. */
  readonly hasOwnDatabase: boolean;
}

export interface IngestBrokerConfig {
  /** Broker URL, including credentials. */
  readonly url: string;
  /** Default name of the shared subscription group; the user's setting overrides it. */
  readonly group?: string | undefined;
}

const SETTING = /^TELLTALE_|^(DATABASE|REDIS|MQTT)_URL(_FILE)?$/;
const KEPT = Object.values(DEADLINE_FACTOR_VARIABLES);

/** Strips Telltale's settings from the environment, because a service rejects settings that it does not know. */
export function withoutTelltaleSettings(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => KEPT.includes(name) || !SETTING.test(name)));
}

export function serviceEnvironment(
  service: ServiceName,
  env: NodeJS.ProcessEnv,
  stores: StackConnections,
): NodeJS.ProcessEnv {
  const solo = soloEnvironment(stores.ownsRedis === true, stores.databaseFolder);
  const supervisor = supervisorEnvironment(stores.supervisor);
  return { ...withoutTelltaleSettings(env), ...solo, ...supervisor, ...serviceSettings(service, env, stores) };
}

/** Settings that have one service's prefix but are read by several. */
const SHARED =
  /^TELLTALE_(JOBS_REDIS_URL|API_SERVICE_(KEYS|TLS)_DIR|NOTIFIER_(ALLOWED_NETWORKS|HTTP_PROXY|NO_PROXY))(_FILE)?$/;

/** A service's settings: the user's service-specific and global ones, plus the URLs of the stores it needs. */
export function serviceSettings(
  service: ServiceName,
  env: NodeJS.ProcessEnv,
  stores: StackConnections,
): Readonly<Record<string, string>> {
  const { needs } = SERVICES[service];
  const foreign = Object.values<ServiceDescriptor>(SERVICES).filter(({ name }) => name !== service);
  // The key ring is passed by value, and a service rejects a setting given both by value and as a file.
  const excluded = [
    ...foreign.map(({ settingsPrefix }) => settingsPrefix),
    'TELLTALE_DEV_',
    'TELLTALE_API_KEY_RING_FILE',
  ];
  const isOwn = (name: string): boolean =>
    SHARED.test(name) || (name.startsWith('TELLTALE_') && !excluded.some((prefix) => name.startsWith(prefix)));
  return {
    ...(needs.includes('broker') && brokerSettings(stores.broker)),
    ...(service === 'broadcaster' && publicSettings(env, stores.people)),
    ...(service === 'api' && apiSettings(env, stores.people)),
    ...(service === 'jobs' && jobsSettings(stores.people)),
    ...(service === 'notifier' && notifierSettings(env, stores.people)),
    ...(service === 'notifier' && stores.databaseFolder && { TELLTALE_NOTIFIER_DISK_DIR: stores.databaseFolder }),
    ...Object.fromEntries(
      Object.entries(env).flatMap(([name, value = '']) => (isOwn(name) && value !== '' ? [[name, value]] : [])),
    ),
    ...(needs.includes('redis') && { REDIS_URL: stores.redisUrl }),
    ...(needs.includes('database') && { DATABASE_URL: stores.databaseUrl }),
  };
}

/**
 * Clients without a token get the public view of earthquakes, or nothing if the user has configured a JWKS. Other web
 * sites are admitted unless the user has made every alert public.
 */
function publicSettings(env: NodeJS.ProcessEnv, people: StackAuthConfig | undefined): Record<string, string> {
  const read = (name: string): string | undefined => readSettingValues([name], env).values[name];
  const isAllPublic = z.stringbool().safeParse(read('TELLTALE_BROADCASTER_PUBLIC')).data === true;
  const pages = isAllPublic ? { TELLTALE_BROADCASTER_LOCAL_PAGES: 'true' } : undefined;
  if (read('TELLTALE_BROADCASTER_JWKS_PATH') !== undefined) return { ...pages };
  const origins = isAllPublic ? URL.parse(read('TELLTALE_API_PUBLIC_URL') ?? '')?.origin : '*';
  return {
    ...pages,
    ...(read('TELLTALE_BROADCASTER_PUBLIC') === undefined && { TELLTALE_BROADCASTER_PUBLIC: 'earthquakes' }),
    ...(origins !== undefined && { TELLTALE_BROADCASTER_ORIGINS: origins }),
    ...(people !== undefined && { TELLTALE_BROADCASTER_JWKS_PATH: join(people.tokensFolder, 'jwks.json') }),
  };
}

/** @param env supplies the other services' ports if they differ from the defaults */
function apiSettings(env: NodeJS.ProcessEnv, people: StackAuthConfig | undefined): Record<string, string> {
  if (people === undefined) return {};
  const { keyRing, tokensFolder, hasOwnDatabase } = people;
  const { port } = SERVICES.broadcaster;
  return {
    TELLTALE_API_KEY_RING: keyRing,
    TELLTALE_API_TOKENS_DIR: tokensFolder,
    TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${env['TELLTALE_BROADCASTER_PORT'] || port}`,
    TELLTALE_API_INGEST_URL: `http://127.0.0.1:${env['TELLTALE_INGEST_PORT'] || SERVICES.ingest.port}`,
    ...(!hasOwnDatabase && { TELLTALE_API_DATABASE_CONNECTIONS: '1' }),
  };
}

function jobsSettings(people: StackAuthConfig | undefined): Record<string, string> {
  if (people === undefined) return {};
  return {
    TELLTALE_API_KEY_RING: people.keyRing,
    ...(!people.hasOwnDatabase && { TELLTALE_JOBS_DATABASE_CONNECTIONS: '1' }),
  };
}

/** The notifier needs the key ring to decrypt channel secrets, and the console URL for links in notifications. */
function notifierSettings(env: NodeJS.ProcessEnv, people: StackAuthConfig | undefined): Record<string, string> {
  if (people === undefined) return {};
  const publicUrl =
    env['TELLTALE_API_PUBLIC_URL'] || `http://127.0.0.1:${env['TELLTALE_API_PORT'] || SERVICES.api.port}`;
  return {
    TELLTALE_API_KEY_RING: people.keyRing,
    TELLTALE_API_PUBLIC_URL: publicUrl,
    TELLTALE_NOTIFIER_INGEST_URL: `http://127.0.0.1:${env['TELLTALE_INGEST_PORT'] || SERVICES.ingest.port}`,
    TELLTALE_NOTIFIER_BROADCASTER_URL: `http://127.0.0.1:${env['TELLTALE_BROADCASTER_PORT'] || SERVICES.broadcaster.port}`,
    ...(!people.hasOwnDatabase && { TELLTALE_NOTIFIER_DATABASE_CONNECTIONS: '1' }),
  };
}

function brokerSettings(broker: IngestBrokerConfig | undefined): Record<string, string> {
  if (broker === undefined) return {};
  return { MQTT_URL: broker.url, ...(broker.group !== undefined && { TELLTALE_INGEST_MQTT_GROUP: broker.group }) };
}
