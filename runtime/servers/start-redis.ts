import { mkdir, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { writeFileAtomically } from '../../platform/files/durable-files.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { withoutTelltaleSettings } from '../settings/environment.ts';

/** Values of Redis's `appendfsync` setting. */
export const FSYNC_POLICIES = ['always', 'everysec', 'no'] as const;
export type FsyncPolicy = (typeof FSYNC_POLICIES)[number];

export interface RedisServerOptions {
  readonly port: number;
  readonly password: string;
  readonly folder: string;
  readonly logPath?: string;
  /** Defaults to `always`, which Telltale requires. */
  readonly fsync?: FsyncPolicy;
  /** Starts the server as a cluster node; the caller forms the cluster. */
  readonly cluster?: RedisClusterNodeOptions;
  /** Alternative Redis-compatible binary, such as valkey-server. */
  readonly program?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

export interface RedisClusterNodeOptions {
  readonly busPort: number;
  readonly announcedPort: number;
  /** Time after which an unresponsive node counts as failed. */
  readonly nodeTimeoutMs: number;
}

export interface RunningRedis {
  readonly process: RunningProcess;
  readonly url: string;
}

export const localRedisUrl = ({ password, port }: Pick<RedisServerOptions, 'password' | 'port'>): string =>
  `redis://:${password}@127.0.0.1:${port}`;

async function respondsToPing(url: string): Promise<boolean> {
  const redis = new Redis(url, { lazyConnect: true, retryStrategy: () => null, maxRetriesPerRequest: 0 });
  redis.on('error', () => undefined);
  try {
    await redis.connect();
    await redis.ping();
    return true;
  } finally {
    redis.disconnect();
  }
}

/**
 * After a power cut, some file systems end the log with zeros in place of a write that was never synced, and so never
 * acknowledged. Redis drops half a command, but refuses zeros. A whole command ends with a line feed.
 */
async function trimUnwrittenTails(folder: string): Promise<void> {
  const names = await readdir(folder).catch(() => []);
  for (const name of names.filter((each) => each.endsWith('.incr.aof'))) {
    await using log = await open(join(folder, name), 'r+');
    const { size } = await log.stat();
    if (size === 0 || (await log.read(Buffer.alloc(1), 0, 1, size - 1)).buffer[0] !== 0) continue;
    await log.truncate((await log.readFile()).findLastIndex((byte) => byte !== 0) + 1);
  }
}

/** Starts redis-server with the settings that Telltale requires: fsync before every reply, and no eviction. */
export async function startRedis(options: RedisServerOptions, guard?: OrphanProcessGuard): Promise<RunningRedis> {
  await mkdir(options.folder, { recursive: true, mode: 0o700 });
  await trimUnwrittenTails(join(options.folder, 'appendonlydir'));
  const configPath = join(options.folder, 'redis.conf');
  // The password goes in a file, because command-line arguments are visible to all users.
  await writeFileAtomically(
    configPath,
    [
      'bind 127.0.0.1',
      `port ${options.port}`,
      `requirepass ${options.password}`,
      `dir ${JSON.stringify(options.folder)}`,
      'appendonly yes',
      `appendfsync ${options.fsync ?? 'always'}`,
      'maxmemory-policy noeviction',
      'save ""',
      ...(options.cluster === undefined ? [] : clusterSettings(options.cluster, options.password)),
      '',
    ].join('\n'),
  );
  const running = await startProcess(
    {
      name: 'redis-server',
      command: options.program ?? 'redis-server',
      args: [configPath],
      env: { ...withoutTelltaleSettings(process.env), ...options.environment },
      ...(options.logPath !== undefined && { logPath: options.logPath }),
    },
    guard,
  );
  const url = localRedisUrl(options);
  // No deadline: loading a long log on a slow machine takes minutes.
  await waitUntilReady(running, () => respondsToPing(url), Infinity);
  return { process: running, url };
}

function clusterSettings(
  { busPort, announcedPort, nodeTimeoutMs }: RedisClusterNodeOptions,
  password: string,
): readonly string[] {
  return [
    'cluster-enabled yes',
    `cluster-port ${busPort}`,
    'cluster-announce-ip 127.0.0.1',
    `cluster-announce-port ${announcedPort}`,
    `cluster-node-timeout ${nodeTimeoutMs}`,
    // Keep serving the other slots while one master is down.
    'cluster-require-full-coverage no',
    `masterauth ${password}`,
  ];
}
