import { type ServiceName } from '../../contracts/services.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import type { FaultTarget } from '../../testbed/stack/child.ts';
import { withRedis } from '../../testbed/stack/clients.ts';
import { PostgresServer } from '../../testbed/stack/postgres-server.ts';
import type { RedisOptions } from '../../testbed/stack/redis-server.ts';
import type { Settings } from '../../testbed/stack/service.ts';
import type { SmallDisk } from '../../testbed/stack/small-disk.ts';
import { openStack, type Stack } from '../../testbed/stack/stack.ts';
import type { MachineClocks } from './clocks/machine-clocks.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

export type ChaosComponentName = 'redis' | 'postgres' | 'mosquitto' | ServiceName | 'worker-2';

/** Proxied network links whose connections can be reset. */
export const PROXIED_SERVICES = ['redis', 'postgres', 'mosquitto', 'ingest'] as const;
export const START_ATTEMPTS = 10;
/** Commits are durable, which the no-loss audit depends on. The disk is small enough for a fault to fill. */
const POSTGRES = { kind: 'postgres', durable: true, diskMb: 600, settings: { max_wal_size: '128MB' } } as const;

export interface ChaosStackOptions {
  /** Uses the embedded database instead of PostgreSQL. */
  readonly embedded?: boolean;
  /** Extra settings for ingest. */
  readonly ingest?: Settings;
  /** Starts the services with `--inspect`. */
  readonly inspect?: boolean;
  readonly redis?: RedisOptions;
  /** Runs the stores, ingest and the workers on these clocks. */
  readonly clocks?: MachineClocks | undefined;
  /** Uses a Redis Cluster, in which ingest and the workers wait for this many replicas. */
  readonly cluster?: { readonly waitReplicas: number } | undefined;
}

/** The data plane with two workers, whose processes can be killed or frozen and whose connections can be reset. */
export interface ChaosStack extends AsyncDisposable {
  /** Bypasses the proxy. */
  readonly databaseUrl: string;
  readonly redisUrl: string;
  readonly ingestUrl: URL;
  readonly mqttUrl: URL;
  /** PostgreSQL's disk, if it has its own. */
  readonly disk: SmallDisk | undefined;
  readonly clocks: MachineClocks | undefined;
  readonly inspectorPorts: ReadonlyMap<string, number>;
  member(name: ChaosComponentName): FaultTarget;
  /** Resets the link's open connections. */
  drop(link: (typeof PROXIED_SERVICES)[number]): void;
  /** Sets extra settings for ingest's next start. */
  setIngest(settings: Settings): void;
  /** Returns and clears the list of unexpected process exits. */
  takeProblems(): string[];
  withRedis<T>(use: (redis: Redis) => Promise<T>): Promise<T>;
  /** Runs CONFIG SET on every Redis server. */
  configureRedis(name: string, value: string): Promise<void>;
}

export async function openChaosStack(
  parent: string,
  guard: OrphanProcessGuard,
  { embedded, ingest, inspect, redis, cluster, clocks }: ChaosStackOptions,
): Promise<ChaosStack> {
  const problems: string[] = [];
  const replicas = String(cluster?.waitReplicas ?? 0);
  const stack = await openStack({
    parent,
    guard,
    database:
      embedded === true ? { kind: 'embedded' } : { ...POSTGRES, environment: clocks?.environmentOf('postgres') },
    redis:
      cluster === undefined
        ? { kind: 'single', ...(clocks && { environment: clocks.environmentOf('redis') }), ...redis }
        : { kind: 'cluster' },
    broker: true,
    proxies: true,
    env: { TELLTALE_INGEST_WAIT_REPLICAS: replicas, TELLTALE_WORKER_WAIT_REPLICAS: replicas, ...ingest },
    startAttempts: START_ATTEMPTS,
    onFailure: (problem) => problems.push(problem),
  });
  try {
    const inspectorPorts = await startServices(stack, inspect === true, clocks);
    const { directDatabaseUrl, directRedisUrls, redisUrl, mqttUrl } = stack.urls;
    const postgres = stack.member('postgres');
    return {
      databaseUrl: directDatabaseUrl,
      redisUrl,
      ingestUrl: new URL(await stack.parts.proxy('ingest', stack.service('ingest').url)),
      mqttUrl: new URL(mqttUrl),
      disk: postgres instanceof PostgresServer ? postgres.disk : undefined,
      clocks,
      inspectorPorts,
      member: (name) => stack.member(name),
      drop: (link) => stack.parts.proxies.get(link)?.forEach((proxy) => proxy.drop()),
      setIngest: (settings) => void (stack.service('ingest').extraSettings = settings),
      takeProblems: () => problems.splice(0),
      withRedis: (use) => withRedis(redisUrl, use),
      configureRedis: async (name, value) => {
        for (const url of directRedisUrls) await withRedis(url, (server) => server.config('SET', name, value));
      },
      [Symbol.asyncDispose]: () => stack[Symbol.asyncDispose](),
    };
  } catch (error) {
    await stack[Symbol.asyncDispose]();
    throw error;
  }
}

/** Returns the inspector ports by name. */
async function startServices(
  stack: Stack,
  inspect: boolean,
  clocks: MachineClocks | undefined,
): Promise<ReadonlyMap<string, number>> {
  const ports = new Map<string, number>();
  for (const name of [...DATA_PLANE_SERVICES.toReversed(), 'worker-2'] as const) {
    if (inspect) ports.set(name, await findFreePort());
    const nodeOptions = inspect ? [`--inspect=127.0.0.1:${ports.get(name)}`] : [];
    const service = name === 'worker-2' ? 'worker' : name;
    const settings = clocks?.environmentOf(service === 'worker' ? 'workers' : 'ingest') ?? {};
    await stack.start(service, { name, nodeOptions, settings });
  }
  return ports;
}
