import { Cluster, Redis as RedisConnection, type CommonRedisOptions } from 'ioredis';
import { isSentinelUrl, splitRedisUrl } from '../config/host-list.ts';
import { stayAwake } from '../lifecycle/solo.ts';
import { StartupError } from '../lifecycle/startup-error.ts';
import type { Logger } from '../log/logger.ts';
import { corkDuringTick } from '../lifecycle/ticks.ts';
import { followFailovers, type NodeOptions } from './cluster-watch.ts';
import { sentinelOptions } from './sentinel.ts';
import { stretchable } from '../lifecycle/deadlines.ts';

/** A single server or a cluster. The keys of each command must share one hash tag. */
export type Redis = RedisConnection | Cluster;
export type { RedisConnection };

export interface RedisOptions {
  /** URL of a server or of Sentinels, or comma-separated URLs of cluster nodes. A cluster gets the same timeouts as a single node. */
  readonly url: string;
  readonly name: string;
  /**
   * `fail-fast`: commands fail immediately when disconnected and time out quickly; for request handlers.
   * `offline-queue`: commands queue until Redis reconnects; for blocking reads and background loops.
   * `persistent`: also resends in-flight commands after a reconnect, as BullMQ requires.
   */
  readonly mode: 'fail-fast' | 'offline-queue' | 'persistent';
}

const COMMAND_TIMEOUT_MS = 2000;
/** Longer than any blocking read. Detects a network partition, which leaves the socket open. */
const SOCKET_TIMEOUT_MS = 10_000;
/** Socket timeout for BullMQ workers, whose reads block for up to 10 s. */
const PERSISTENT_SOCKET_TIMEOUT_MS = 15_000;
const MAX_RECONNECT_WAIT_MS = 1000;
/** With Sentinel, an outage ends within seconds, and alerts wait for every reconnect. */
const FAILOVER_RECONNECT_MS = 100;
const NODE_ERROR_LOG_INTERVAL_MS = 10_000;
const DEFAULT_PORT = 6379;

/** The URL of each connection that goes through Sentinel. */
export const sentinelUrlOf = new WeakMap<Redis, string>();

export function openRedis(options: RedisOptions, log: Logger): Redis {
  const urls = urlsOf(options.url);
  const redis = urls.length > 1 ? openCluster(urls, options) : openConnection(options);
  if (isSentinelUrl(options.url)) sentinelUrlOf.set(redis, options.url);
  reportOutages(redis, options.name, log);
  return redis;
}

/**
 * Opens a Pub/Sub connection. A cluster broadcasts messages to all nodes, so it connects to one and fails over to the
 * next.
 */
export function openSubscriber(options: Omit<RedisOptions, 'mode'>, log: Logger): RedisConnection {
  const urls = urlsOf(options.url);
  const [first = ''] = urls;
  const subscriber = openConnection({ url: first, name: options.name, mode: 'offline-queue' });
  let nodeIndex = 0;
  subscriber.on('close', () => {
    nodeIndex += 1;
    // ioredis rereads the options on each reconnect.
    if (urls.length > 1) Object.assign(subscriber.options, addressOf(urls[nodeIndex % urls.length] ?? first));
  });
  reportOutages(subscriber, options.name, log);
  return subscriber;
}

/** More than one URL means a cluster. */
function urlsOf(text: string): readonly string[] {
  return isSentinelUrl(text) ? [text] : splitRedisUrl(text);
}

/**
 * Sends commands that are issued together, such as one for each shard, in one system call. Redis then wakes and syncs
 * once for all of them. A lone command is written at once, except during a tick of periodic work.
 */
class CoalescingConnection extends RedisConnection {
  override sendCommand(...args: Parameters<RedisConnection['sendCommand']>): unknown {
    const { stream } = this;
    if (this.status === 'ready') corkDuringTick(stream);
    if (this.status === 'ready' && this.commandQueue.length > 0 && stream.writableCorked === 0) {
      stream.cork();
      queueMicrotask(() => stream.uncork());
    }
    return super.sendCommand(...args);
  }
}

function openConnection({ url, name, mode }: RedisOptions): RedisConnection {
  const options = {
    ...commonOptions(name, mode),
    enableOfflineQueue: mode !== 'fail-fast',
    retryStrategy: reconnectDelayMs,
    reconnectOnError: (error: Error) => error.message.startsWith('READONLY'),
  };
  if (!isSentinelUrl(url)) return new CoalescingConnection(url, options);
  const retryStrategy = (attempt: number): number => (attempt === 1 ? 0 : FAILOVER_RECONNECT_MS);
  return new CoalescingConnection({ ...options, ...sentinelOptions(url), retryStrategy });
}

class RefreshingCluster extends Cluster {
  readonly #seeds: readonly NodeOptions[];

  constructor(nodes: readonly Address[], options: ConstructorParameters<typeof Cluster<'legacy'>>[1]) {
    super([...nodes], options);
    this.#seeds = nodes.map((node) => ({ ...options?.redisOptions, ...node }));
    followFailovers(this, this.#seeds);
  }

  /** BullMQ duplicates a connection for its blocking commands. */
  override duplicate(...args: Parameters<Cluster['duplicate']>): Cluster {
    return followFailovers(super.duplicate(...args), this.#seeds);
  }
}

/** Adds a command timeout at cluster level. The per-node timeout does not apply while the whole cluster is down. */
class TimedCluster extends RefreshingCluster {
  override sendCommand(...[command, ...others]: Parameters<Cluster['sendCommand']>): unknown {
    command.setTimeout(stretchable(COMMAND_TIMEOUT_MS));
    return super.sendCommand(command, ...others);
  }
}

function openCluster(urls: readonly string[], { name, mode }: RedisOptions): Cluster {
  const { credentials, tls } = readUrl(urls[0] ?? '');
  const isPersistent = mode === 'persistent';
  return new (isPersistent ? RefreshingCluster : TimedCluster)(urls.map(addressOf), {
    // Only BullMQ blocks on a cluster; streams are polled, so other commands can fail fast.
    redisOptions: {
      ...commonOptions(name, isPersistent ? mode : 'fail-fast'),
      ...credentials,
      ...(tls && { tls: {} }),
      // A failed node would not answer the end of the connection.
      disconnectTimeout: 0,
    },
    enableOfflineQueue: mode !== 'fail-fast',
    // Skip DNS resolution, so that certificates are verified against host names.
    ...(tls && { dnsLookup: (host, callback) => callback(null, host) }),
    clusterRetryStrategy: reconnectDelayMs,

    // Do not retry in-flight commands after a failover: their outcome is unknown, so the caller must decide.
    retryDelayOnFailover: 0,
  });
}

function commonOptions(
  name: string,
  mode: RedisOptions['mode'],
): Pick<
  CommonRedisOptions,
  'connectionName' | 'autoResendUnfulfilledCommands' | 'maxRetriesPerRequest' | 'socketTimeout' | 'commandTimeout'
> {
  return {
    // `requireStoppedServices` finds running services by this prefix.
    connectionName: `telltale-${name}`,
    socketTimeout: stretchable(mode === 'persistent' ? PERSISTENT_SOCKET_TIMEOUT_MS : SOCKET_TIMEOUT_MS),
    ...(mode === 'fail-fast' && { commandTimeout: stretchable(COMMAND_TIMEOUT_MS) }),
    ...(mode === 'persistent' ? RESEND : NO_RESEND),
  };
}

/**
 * Fails in-flight commands on disconnect. With retries but no resend, ioredis would drop them after a quick reconnect
 * and their promises would never settle.
 */
const NO_RESEND = { autoResendUnfulfilledCommands: false, maxRetriesPerRequest: 0 };
const RESEND = { autoResendUnfulfilledCommands: true, maxRetriesPerRequest: null };

function reconnectDelayMs(attempt: number): number {
  return Math.random() * Math.min(MAX_RECONNECT_WAIT_MS, 50 * 2 ** Math.min(attempt, 10));
}

interface Address {
  readonly host: string;
  readonly port: number;
}

function addressOf(url: string): Address {
  const { host, port } = readUrl(url);
  return { host, port };
}

interface Credentials {
  readonly username?: string;
  readonly password?: string;
}

function readUrl(text: string): Address & { readonly credentials: Credentials; readonly tls: boolean } {
  const url = new URL(text);
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port === '' ? DEFAULT_PORT : url.port),
    credentials: {
      ...(url.username !== '' && { username: decodeURIComponent(url.username) }),
      ...(url.password !== '' && { password: decodeURIComponent(url.password) }),
    },
    tls: url.protocol === 'rediss:',
  };
}

/** Logs each outage once. Errors of cluster nodes, which recur with every retry, are rate-limited. */
function reportOutages(redis: Redis, name: string, log: Logger): void {
  let reported = false;
  const onError = (error: Error): void => {
    if (!reported) log.warn({ err: { message: error.message }, connection: name }, 'Redis connection lost');
    reported = true;
  };
  redis.on('error', onError);
  // A restart of Redis forgets the transient writes, such as leases, and a dozing process would be late to renew them.
  redis.once('ready', () => redis.on('ready', stayAwake));
  redis.on('ready', () => {
    if (reported) log.info({ connection: name }, 'Redis connection is back');
    reported = false;
  });
  if (!(redis instanceof Cluster)) return;
  let reportedAtMs = -Infinity;
  redis.on('node error', (error: Error, node: string) => {
    if (performance.now() - reportedAtMs < NODE_ERROR_LOG_INTERVAL_MS) return;
    reportedAtMs = performance.now();
    log.warn(
      { err: { message: error.message }, connection: name, node },
      'a node of the Redis Cluster does not answer',
    );
  });
}

/** Resolves when the connection is ready; rejects with a StartupError on timeout. */
export async function waitForRedis(redis: Redis, timeoutMs: number): Promise<void> {
  if (redis.status === 'ready') return;
  await new Promise<void>((resolve, reject) => {
    let cause = '';
    const onError = ({ message }: Error): void => void (cause = ` The last error was: ${message}`);
    const onReady = (): void => {
      clearTimeout(timer);
      redis.off('error', onError);
      resolve();
    };
    const timer = setTimeout(() => {
      redis.off('ready', onReady).off('error', onError);
      reject(new StartupError(`Redis does not answer. Check REDIS_URL and that the server runs.${cause}`));
    }, timeoutMs);
    // Sentinels can be running and still not lead to a master.
    if (sentinelUrlOf.has(redis)) redis.on('error', onError);
    redis.once('ready', onReady);
  });
}
