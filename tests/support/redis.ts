import { randomBytes } from 'node:crypto';
import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startRedis as startRedisServer } from '../../runtime/servers/start-redis.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { RunningProcess } from '../../runtime/process/running-process.ts';
import { endWithTests } from './end-with-tests.ts';
import { countStart } from './file-account.ts';
import { renewRedis } from './renew-redis.ts';
import { requireVariable } from './require-variable.ts';

const STOP_DEADLINE_MS = 10_000;

interface Server {
  readonly port: number;
  /** Its configuration and its data. */
  readonly folder: string;
  readonly password: string;
  /** Another one than `redis-server`. */
  readonly program?: string;
  readonly process: RunningProcess;
}

/** Servers that tests of this process have left. */
const left: Server[] = [];

/** A private redis-server: AOF always, noeviction, a free port and a folder that both survive restarts. */
export class TestRedis {
  readonly url: string;
  #server: Server;
  /** Nobody has stopped it, kept it waiting or touched its data: the next test may have it. */
  #isWhole: boolean;

  constructor(server: Server) {
    this.#server = server;
    this.#isWhole = server.program === undefined;
    this.url = `redis://:${server.password}@127.0.0.1:${server.port}`;
  }

  get folder(): string {
    return this.#server.folder;
  }

  /** Remembers the data of a stopped server; the answer brings it back, as who restores a backup does. */
  async backUp(): Promise<() => Promise<void>> {
    const copy = `${this.folder}-backup`;
    await cp(this.folder, copy, { recursive: true });
    return async () => {
      await rm(this.folder, { recursive: true });
      await rename(copy, this.folder);
    };
  }

  /** Killed, and its data is gone. */
  async wipe(): Promise<void> {
    await this.kill9();
    await rm(join(this.folder, 'appendonlydir'), { recursive: true });
  }

  async stop(): Promise<void> {
    this.#isWhole = false;
    await this.#server.process.stop(STOP_DEADLINE_MS);
  }

  async kill9(): Promise<void> {
    this.#isWhole = false;
    this.#server.process.kill('SIGKILL');
    await this.#server.process.exited;
  }

  /** After stop or kill9: the same port and the same data. */
  async restart(): Promise<void> {
    this.#server = await startServer(this.#server);
  }

  /** Alive and silent, as a frozen or unreachable server is. */
  pause(): void {
    this.#isWhole = false;
    process.kill(this.#server.process.pid, 'SIGSTOP');
  }

  resume(): void {
    process.kill(this.#server.process.pid, 'SIGCONT');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isWhole) {
      this.#isWhole = false;
      this.#server.process.keepAlive(false);
      left.push(this.#server);
    } else if (!left.includes(this.#server)) {
      if (!this.#server.process.hasExited) this.resume();
      await endServer(this.#server);
    }
  }
}

async function startServer(where: Omit<Server, 'process'>): Promise<Server> {
  const running = await countStart('Redis', () => startRedisServer(where));
  endWithTests(running.process);
  return { ...where, process: running.process };
}

async function endServer(server: Server): Promise<void> {
  await server.process.stop(STOP_DEADLINE_MS);
  await rm(server.folder, { recursive: true, force: true });
}

/**
 * Empty and as configured, and no other test has it before it is disposed of. It may have served an earlier test, but for
 * one that stopped, paused or reconfigured it.
 */
export async function startRedis(): Promise<TestRedis> {
  const password = randomBytes(18).toString('base64url');
  for (let server = left.pop(); server !== undefined; server = left.pop()) {
    server.process.keepAlive(true);
    if (await renewRedis(server, password)) return new TestRedis({ ...server, password });
    await endServer(server);
  }
  return await startNew({ password });
}

/** Another version, or another server that speaks the same: a test that asks for any does not get it afterwards. */
export async function startOtherRedis(program: string): Promise<TestRedis> {
  return await startNew({ password: randomBytes(18).toString('base64url'), program });
}

async function startNew(own: Pick<Server, 'password' | 'program'>): Promise<TestRedis> {
  const folder = await mkdtemp(join(requireVariable('TELLTALE_TEST_DATA'), 'redis-'));
  return new TestRedis(await startServer({ port: await findFreePort(), folder, ...own }));
}
