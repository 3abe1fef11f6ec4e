import { join } from 'node:path';
import { SERVICES, type Service, type ServiceName } from '../../contracts/services.ts';

export interface Stores {
  readonly databaseUrl: string;
  readonly redisUrl: string;
  /** Undefined for no MQTT. */
  readonly broker?: IngestBroker | undefined;
  /** Needed by what people sign in to. */
  readonly people?: PeopleStores | undefined;
}

export interface PeopleStores {
  readonly keyRing: string;
  /** With the key that tokens are signed with. */
  readonly tokensFolder: string;
  /** False for the embedded database, whose one session all share. */
  readonly hasOwnDatabase: boolean;
}

/** The broker that ingest takes from. */
export interface IngestBroker {
  /** With its login. */
  readonly url: string;
  /** Of the shared subscription, unless the user sets another one. */
  readonly group?: string | undefined;
}

/** The environment without what belongs to Telltale: a service refuses to start with a name that it does not know. */
export function plainEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(env).filter(
      ([name]) => !name.startsWith('TELLTALE_') && !/^(DATABASE|REDIS|MQTT)_URL(_FILE)?$/.test(name),
    ),
  );
}

export function serviceEnvironment(service: ServiceName, env: NodeJS.ProcessEnv, stores: Stores): NodeJS.ProcessEnv {
  return { ...plainEnvironment(env), ...serviceSettings(service, env, stores) };
}

/** What several services read. */
const SHARED = /^TELLTALE_(JOBS_REDIS_URL|API_SERVICE_(KEYS|TLS)_DIR)(_FILE)?$/;

/** What the user set for this service or for all of them, and where the stores are that it needs. */
export function serviceSettings(
  service: ServiceName,
  env: NodeJS.ProcessEnv,
  stores: Stores,
): Readonly<Record<string, string>> {
  const { needs } = SERVICES[service];
  const foreign = Object.values<Service>(SERVICES).filter(({ name }) => name !== service);
  // The key ring is passed by value, and a service refuses a setting given both ways.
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
    ...Object.fromEntries(
      Object.entries(env).flatMap(([name, value = '']) => (isOwn(name) && value !== '' ? [[name, value]] : [])),
    ),
    ...(needs.includes('redis') && { REDIS_URL: stores.redisUrl }),
    ...(needs.includes('database') && { DATABASE_URL: stores.databaseUrl }),
  };
}

/** Early warning is for everybody, unless the user says who may listen. Whoever signs in to the console hears of the own zones. */
function publicSettings(env: NodeJS.ProcessEnv, people: PeopleStores | undefined): Record<string, string> {
  if ((env['TELLTALE_BROADCASTER_JWKS_PATH'] ?? '') !== '') return {};
  return {
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    TELLTALE_BROADCASTER_ORIGINS: '*',
    ...(people !== undefined && { TELLTALE_BROADCASTER_JWKS_PATH: join(people.tokensFolder, 'jwks.json') }),
  };
}

/** @param env says where other services are, when that is somewhere else than usual */
function apiSettings(env: NodeJS.ProcessEnv, people: PeopleStores | undefined): Record<string, string> {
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

function jobsSettings(people: PeopleStores | undefined): Record<string, string> {
  if (people === undefined) return {};
  return {
    TELLTALE_API_KEY_RING: people.keyRing,
    ...(!people.hasOwnDatabase && { TELLTALE_JOBS_DATABASE_CONNECTIONS: '1' }),
  };
}

/** It opens what the API has sealed, and names in its messages where people reach the console. */
function notifierSettings(env: NodeJS.ProcessEnv, people: PeopleStores | undefined): Record<string, string> {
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

function brokerSettings(broker: IngestBroker | undefined): Record<string, string> {
  if (broker === undefined) return {};
  return { MQTT_URL: broker.url, ...(broker.group !== undefined && { TELLTALE_INGEST_MQTT_GROUP: broker.group }) };
}
