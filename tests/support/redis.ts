import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  createPassword,
  startRedisServer,
  type RedisOptions,
  type RedisServer,
} from '../../testbed/stack/redis-server.ts';
import { countStart } from './file-account.ts';
import { renewRedis } from './renew-redis.ts';
import { requireVariable } from './require-variable.ts';

/** Running servers that earlier tests of this process have released. */
const pool: RedisServer[] = [];

/** A test's exclusive lease of a Redis server. */
export class TestRedis {
  readonly url: string;
  readonly folder: string;
  readonly #server: RedisServer;
  /** False once the server has been stopped or paused. */
  #isReusable: boolean;
  #isDisposed = false;

  constructor(server: RedisServer) {
    this.#server = server;
    this.#isReusable = server.options.program === undefined;
    this.url = server.url;
    this.folder = server.options.folder;
  }

  /** Copies the data of a stopped server. Returns a function that restores the copy. */
  async backUp(): Promise<() => Promise<void>> {
    const copy = `${this.folder}-backup`;
    await cp(this.folder, copy, { recursive: true });
    return async () => {
      await rm(this.folder, { recursive: true });
      await rename(copy, this.folder);
    };
  }

  /** Kills the server and deletes its data. */
  async wipe(): Promise<void> {
    await this.kill9();
    await rm(join(this.folder, 'appendonlydir'), { recursive: true });
  }

  async stop(): Promise<void> {
    this.#isReusable = false;
    await this.#server.stop();
  }

  async kill9(): Promise<void> {
    this.#isReusable = false;
    if (this.#server.isRunning) await this.#server.kill9();
  }

  /** Starts a stopped or killed server with the same port and data. */
  async restart(): Promise<void> {
    await countStart('Redis', () => this.#server.start());
  }

  pause(): void {
    this.#isReusable = false;
    void this.#server.freeze();
  }

  resume(): void {
    this.#server.resume();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isDisposed) return;
    this.#isDisposed = true;
    if (!this.#isReusable) return await discard(this.#server);
    this.#server.running.keepAlive(false);
    pool.push(this.#server);
  }
}

async function discard(server: RedisServer): Promise<void> {
  await server.stop();
  await rm(server.options.folder, { recursive: true, force: true });
}

/** Returns an empty server. It may have served an earlier test, unless that test stopped, paused or reconfigured it. */
export async function startRedis(): Promise<TestRedis> {
  for (let server = pool.pop(); server !== undefined; server = pool.pop()) {
    const password = createPassword();
    server.running.keepAlive(true);
    if (await renewRedis(server.options, password)) {
      server.options.password = password;
      return new TestRedis(server);
    }
    await discard(server);
  }
  return await startNew({});
}

/** Starts another version of Redis, or a compatible server. It is never pooled. */
export function startOtherRedis(program: string): Promise<TestRedis> {
  return startNew({ program });
}

async function startNew(options: RedisOptions): Promise<TestRedis> {
  const folder = await mkdtemp(join(requireVariable('TELLTALE_TEST_DATA'), 'redis-'));
  return new TestRedis(await countStart('Redis', () => startRedisServer(folder, options)));
}
