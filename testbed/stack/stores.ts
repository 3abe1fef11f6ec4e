import { join } from 'node:path';
import { migrate } from '../../platform/postgres/migrate.ts';
import { startPglite } from '../../runtime/database/start-pglite.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startBroker } from './broker.ts';
import { Child } from './child.ts';
import { startPostgresServer, type PostgresOptions } from './postgres-server.ts';
import { prepareRedisCluster } from './redis-cluster.ts';
import { replicate, startRedisServer, type RedisOptions } from './redis-server.ts';
import type { StackParts } from './stack-parts.ts';

/** A server that the caller owns. It is not migrated, emptied or stopped. */
interface Given {
  readonly kind: 'given';
  readonly url: string;
}

export interface StoreOptions {
  /** A single server by default. */
  readonly redis?: ({ readonly kind: 'single' | 'replica' } & RedisOptions) | { readonly kind: 'cluster' } | Given;
  /** None by default. A private database is migrated by this build. */
  readonly database?:
    | { readonly kind: 'embedded' }
    | ({ readonly kind: 'postgres' } & PostgresOptions)
    | Given
    | undefined;
  /** Starts Mosquitto, and connects ingest to it. */
  readonly broker?: boolean | undefined;
  /** Routes the services' connections through proxies that can inject network faults. */
  readonly proxies?: boolean;
}

export interface StoreUrls {
  /** The URLs that services get, which lead through the proxies. Empty for a store that the stack lacks. */
  readonly redisUrl: string;
  readonly databaseUrl: string;
  readonly mqttUrl: string;
  readonly directRedisUrls: readonly string[];
  readonly directDatabaseUrl: string;
}

/** Starts the members `redis`, `replica`, `postgres` and `mosquitto`, as far as the options ask for them. */
export async function startStores(parts: StackParts, options: StoreOptions): Promise<StoreUrls> {
  const { redis = { kind: 'single' }, database, broker, proxies } = options;
  const reach = async (name: string, url: string): Promise<string> =>
    proxies === true && url !== '' ? await parts.proxy(name, url) : url;
  const { directRedisUrls, clusterUrl } = await startRedis(parts, redis);
  const directDatabaseUrl = database === undefined ? '' : await startDatabase(parts, database);
  const mosquitto = broker === true ? await startBroker(join(parts.folder, 'mosquitto'), parts.supervision) : undefined;
  if (mosquitto !== undefined) parts.add('mosquitto', mosquitto);
  return {
    redisUrl: clusterUrl ?? (await reach('redis', directRedisUrls[0] ?? '')),
    databaseUrl: await reach('postgres', directDatabaseUrl),
    mqttUrl: await reach('mosquitto', mosquitto?.url ?? ''),
    directRedisUrls,
    directDatabaseUrl,
  };
}

async function startRedis(
  parts: StackParts,
  options: NonNullable<StoreOptions['redis']>,
): Promise<{ readonly directRedisUrls: readonly string[]; readonly clusterUrl?: string }> {
  if (options.kind === 'given') return { directRedisUrls: [options.url] };
  if (options.kind === 'cluster') {
    const cluster = parts.add('redis', await prepareRedisCluster(parts.folder, parts.supervision));
    parts.proxies.set(
      'redis',
      cluster.nodes.map(({ proxy }) => proxy),
    );
    await cluster.start();
    return { directRedisUrls: cluster.nodes.map(({ url }) => url), clusterUrl: cluster.url };
  }
  const start = async (name: string): Promise<string> =>
    parts.add(name, await startRedisServer(join(parts.folder, name), options, parts.supervision, name)).url;
  const masterUrl = await start('redis');
  if (options.kind === 'single') return { directRedisUrls: [masterUrl] };
  const replicaUrl = await start('replica');
  await replicate(replicaUrl, masterUrl);
  return { directRedisUrls: [masterUrl, replicaUrl] };
}

async function startDatabase(parts: StackParts, options: NonNullable<StoreOptions['database']>): Promise<string> {
  const { folder, supervision } = parts;
  if (options.kind === 'given') return options.url;
  if (options.kind === 'postgres') {
    return await parts.add('postgres', await startPostgresServer(options, supervision)).createDatabase();
  }
  const pglite = { port: await findFreePort(), folder: join(folder, 'pglite'), logPath: join(folder, 'pglite.log') };
  const spawn = async () => (await startPglite(pglite, supervision.guard)).process;
  await parts.add('postgres', new Child({ name: 'postgres', spawn }, supervision)).start();
  const url = `postgres://postgres@127.0.0.1:${pglite.port}/postgres`;
  await migrate(url, () => undefined);
  return url;
}
