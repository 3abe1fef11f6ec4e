import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { DATA_PLANE_SERVICES, SERVICES, type ServiceName } from '../../../contracts/services.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { openRedis, waitForRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { serviceEnvironment } from '../../../runtime/settings/environment.ts';
import { startMosquitto } from '../../../runtime/servers/start-mosquitto.ts';
import type { RedisServerOptions } from '../../../runtime/servers/start-redis.ts';
import { startService } from '../../../runtime/servers/start-service.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import type { RunningProcess } from '../../../runtime/process/running-process.ts';
import { standBefore, type CutOffServer } from '../../../tests/support/cut-off-server.ts';
import type { ChaosDatabase } from './chaos-database.ts';
import type { FaultTarget, ChaosRedis } from './chaos-redis.ts';
import { prepareClusterRedis } from './cluster-redis.ts';
import { prepareEmbeddedPostgres } from './embedded-server.ts';
import { FaultTargetProcess } from './breakable-process.ts';
import { PostgresServer } from './postgres-server.ts';
import { prepareSingleRedis } from './single-redis.ts';

/** Maps each service process to its service, including a second worker. */
const SERVICE_OF = new Map<ChaosComponentName, ServiceName>([
  ...[...DATA_PLANE_SERVICES].reverse().map((name) => [name, name] as const),
  ['worker-2', 'worker'],
]);
export type ChaosComponentName = 'redis' | 'postgres' | 'mosquitto' | ServiceName | 'worker-2';
export const CHAOS_COMPONENTS: readonly ChaosComponentName[] = ['redis', 'postgres', 'mosquitto', ...SERVICE_OF.keys()];

/** Proxied network links whose connections can be reset. */
export const PROXIED_SERVICES = ['redis', 'postgres', 'mosquitto', 'ingest'] as const;
export type ProxiedService = (typeof PROXIED_SERVICES)[number];

const WAITING_FOR_REPLICAS: readonly ServiceName[] = ['ingest', 'worker'];
/** A worker is not ready without its database, which a fault may stop for a minute. */
const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 10_000;
const REDIS_DEADLINE_MS = 30_000;

export interface ChaosStackOptions {
  /** Uses the embedded database instead of PostgreSQL. */
  readonly embedded?: boolean;
  /** Extra settings for ingest. */
  readonly ingest?: Settings;
  /** Starts the services with `--inspect`. */
  readonly inspect?: boolean;
  readonly redis?: Pick<RedisServerOptions, 'fsync' | 'environment'>;
  /** Uses a Redis Cluster with three masters and three replicas. */
  readonly cluster?: ChaosRedisClusterOptions | undefined;
}

export interface ChaosRedisClusterOptions {
  /** Replicas that ingest and the workers wait for. */
  readonly waitReplicas: number;
}

/** Environment settings, which a fault may change. */
type Settings = Readonly<Record<string, string>>;

/** A complete platform with two workers, whose processes can be killed or frozen and whose connections can be reset. */
export class ChaosStack implements AsyncDisposable {
  readonly members: ReadonlyMap<ChaosComponentName, FaultTarget>;
  readonly ways: ReadonlyMap<ProxiedService, readonly CutOffServer[]>;
  readonly redis: ChaosRedis;
  /** Direct URL, bypassing the proxy. */
  readonly databaseUrl: string;
  readonly database: ChaosDatabase;
  /** Proxied URLs for devices. */
  readonly ingestUrl: URL;
  readonly mqttUrl: URL;
  readonly #ingestSettings: { current: Settings };
  readonly #problems: string[];
  readonly #portOf: (name: string) => number;

  private constructor(parts: Parts) {
    this.members = parts.members;
    this.ways = parts.ways;
    this.redis = parts.redis;
    this.databaseUrl = parts.database.url;
    this.database = parts.database;
    this.ingestUrl = new URL(parts.ingestUrl);
    this.mqttUrl = new URL(parts.mqttUrl);
    this.#ingestSettings = parts.ingestSettings;
    this.#problems = parts.problems;
    this.#portOf = parts.portOf;
  }

  static async open(folder: string, guard: OrphanProcessGuard, options: ChaosStackOptions): Promise<ChaosStack> {
    const ports = new Map<string, number>();
    const taking = ['mosquitto', ...DATA_PLANE_SERVICES.map((name) => `${name} public`)];
    for (const name of [
      ...taking,
      ...CHAOS_COMPONENTS.flatMap((member) => [`${member} admin`, `${member} inspector`]),
    ]) {
      ports.set(name, await findFreePort());
    }
    const portOf = (name: string): number => ports.get(name) ?? 0;
    const database =
      options.embedded === true
        ? await prepareEmbeddedPostgres(join(folder, 'database'), guard)
        : await PostgresServer.prepare(guard);
    await mkdir(join(folder, 'logs'), { recursive: true });
    const problems: string[] = [];
    const onEnd = (what: string): void => void problems.push(what);
    const redis =
      options.cluster === undefined
        ? await prepareSingleRedis(join(folder, 'redis'), guard, options.redis ?? {}, onEnd)
        : await prepareClusterRedis(join(folder, 'redis'), guard, onEnd);
    const before = async (url: string) => standBefore(url);
    const ways = {
      postgres: await before(database.url),
      mosquitto: await before(`mqtt://127.0.0.1:${portOf('mosquitto')}`),
      ingest: await before(`http://127.0.0.1:${portOf('ingest public')}`),
    };
    const stores = {
      redisUrl: redis.url,
      databaseUrl: ways.postgres.url,
      broker: { url: ways.mosquitto.url, group: 'chaos' },
    };
    const ingestSettings: { current: Settings } = { current: options.ingest ?? {} };
    const settingsOf = (service: ServiceName): Settings => {
      const { port, settingsPrefix } = SERVICES[service];
      return {
        ...(port !== undefined && { [`${settingsPrefix}PORT`]: String(portOf(`${service} public`)) }),
        ...(WAITING_FOR_REPLICAS.includes(service) && {
          [`${settingsPrefix}WAIT_REPLICAS`]: String(options.cluster?.waitReplicas ?? 0),
        }),
        ...(service === 'ingest' && ingestSettings.current),
      };
    };
    const startMember = async (name: ChaosComponentName, service: ServiceName): Promise<RunningProcess> => {
      const { running, untilReady } = await startService(
        {
          ...{ service, name, adminPort: portOf(`${name} admin`) },
          nodeOptions: options.inspect === true ? [`--inspect=127.0.0.1:${portOf(`${name} inspector`)}`] : [],
          env: { ...serviceEnvironment(service, {}, stores), PATH: process.env.PATH, ...settingsOf(service) },
          logPath: join(folder, 'logs', `${name}-${Date.now()}.log`),
        },
        guard,
      );
      try {
        await untilReady(READY_DEADLINE_MS);
        return running;
      } catch (error) {
        await running.stop(STOP_DEADLINE_MS);
        throw error;
      }
    };
    const startBroker = async (): Promise<RunningProcess> =>
      (await startMosquitto({ port: portOf('mosquitto'), folder: join(folder, 'mosquitto') }, guard)).process;
    const servers: readonly (readonly [ChaosComponentName, FaultTarget])[] = [
      ['redis', redis.member],
      ['postgres', new FaultTargetProcess('postgres', database.start, onEnd)],
      ['mosquitto', new FaultTargetProcess('mosquitto', startBroker, onEnd)],
    ];
    const services = [...SERVICE_OF].map(
      ([name, service]) => [name, new FaultTargetProcess(name, () => startMember(name, service), onEnd)] as const,
    );
    const members = new Map<ChaosComponentName, FaultTarget>([...servers, ...services]);
    const stack = new ChaosStack({
      members,
      ways: new Map(PROXIED_SERVICES.map((link) => [link, link === 'redis' ? redis.ways : [ways[link].server]])),
      ...{ redis, database, ingestSettings, problems, portOf },
      ingestUrl: ways.ingest.url,
      mqttUrl: ways.mosquitto.url,
    });
    try {
      for (const name of CHAOS_COMPONENTS) {
        await stack.member(name).start();
        if (name !== 'postgres') continue;
        await database.createDatabase();
        await migrate(database.url, () => undefined);
      }
      return stack;
    } catch (error) {
      await stack[Symbol.asyncDispose]();
      throw error;
    }
  }

  member(name: ChaosComponentName): FaultTarget {
    const member = this.members.get(name);
    if (member === undefined) throw new Error(`there is no ${name}`);
    return member;
  }

  /** A service's inspector port, if the stack was opened with `inspect`. */
  inspectorPort(name: ChaosComponentName): number {
    return this.#portOf(`${name} inspector`);
  }

  /** Resets the link's open connections. */
  drop(link: ProxiedService): void {
    for (const server of this.ways.get(link) ?? []) server.drop();
  }

  /** Sets extra settings for ingest's next start. */
  setIngest(settings: Settings): void {
    this.#ingestSettings.current = settings;
  }

  /** Returns and clears the list of unexpected process exits. */
  takeProblems(): string[] {
    return this.#problems.splice(0);
  }

  async withRedis<T>(use: (redis: Redis) => Promise<T>): Promise<T> {
    const { url } = this.redis;
    const redis = openRedis({ url, name: 'chaos', mode: 'offline-queue' }, createLogger('chaos', 'silent'));
    try {
      await waitForRedis(redis, REDIS_DEADLINE_MS);
      return await use(redis);
    } finally {
      redis.disconnect();
    }
  }

  /** Runs CONFIG SET on every Redis server. */
  async configureRedis(name: string, value: string): Promise<void> {
    for (const url of this.redis.serverUrls) {
      const server = openRedis({ url, name: 'chaos', mode: 'offline-queue' }, createLogger('chaos', 'silent'));
      try {
        await server.config('SET', name, value);
      } finally {
        server.disconnect();
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of [...CHAOS_COMPONENTS].reverse()) {
      await this.member(name).stop(name === 'postgres' ? 'SIGINT' : 'SIGTERM');
    }
    for (const link of PROXIED_SERVICES) if (link !== 'redis') await this.ways.get(link)?.[0]?.[Symbol.asyncDispose]();
    await this.redis[Symbol.asyncDispose]();
    await this.database[Symbol.asyncDispose]();
  }
}

interface Parts {
  readonly members: ReadonlyMap<ChaosComponentName, FaultTarget>;
  readonly ways: ReadonlyMap<ProxiedService, readonly CutOffServer[]>;
  readonly redis: ChaosRedis;
  readonly database: ChaosDatabase;
  readonly ingestUrl: string;
  readonly mqttUrl: string;
  readonly ingestSettings: { current: Settings };
  readonly problems: string[];
  readonly portOf: (name: string) => number;
}
