import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startRedis, type RedisServerOptions } from '../../runtime/servers/start-redis.ts';
import { eventually } from '../eventually.ts';
import { Child, type Supervision } from './child.ts';
import { withRedis } from './clients.ts';

export type RedisOptions = Omit<RedisServerOptions, 'port' | 'password' | 'folder'>;

export const createPassword = (): string => randomBytes(18).toString('base64url');

/** A private redis-server with the settings that Telltale requires. */
export class RedisServer extends Child {
  /** Read at every start, so that the password can be changed. */
  readonly options: RedisServerOptions & { password: string };

  constructor(options: RedisServerOptions, supervision: Supervision = {}, name = 'redis') {
    const own = { ...options };
    super({ name, spawn: async () => (await startRedis(own, supervision.guard)).process }, supervision);
    this.options = own;
  }

  get url(): string {
    return `redis://:${this.options.password}@127.0.0.1:${this.options.port}`;
  }
}

export async function startRedisServer(
  folder: string,
  options: RedisOptions = {},
  supervision: Supervision = {},
  name?: string,
): Promise<RedisServer> {
  const address = { port: await findFreePort(), password: createPassword(), folder };
  return await new RedisServer({ ...options, ...address }, supervision, name).start();
}

/** Makes a running server a replica, and waits until it is in sync. A restart undoes it. */
export async function replicate(replicaUrl: string, masterUrl: string): Promise<void> {
  const { hostname, port, password } = new URL(masterUrl);
  // By default, a master waits five seconds for further replicas.
  await withRedis(masterUrl, (master) => master.config('SET', 'repl-diskless-sync-delay', 0));
  await withRedis(replicaUrl, async (replica) => {
    await replica.config('SET', 'masterauth', password);
    await replica.replicaof(hostname, Number(port));
    await eventually(async () => assert.match(await replica.info('replication'), /master_link_status:up/));
  });
}
