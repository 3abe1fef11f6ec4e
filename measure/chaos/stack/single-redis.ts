import { randomBytes } from 'node:crypto';
import { startRedis, type RedisServerOptions } from '../../../runtime/servers/start-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { standBefore } from '../../../tests/support/cut-off-server.ts';
import type { ChaosRedis } from './chaos-redis.ts';
import { FaultTargetProcess } from './breakable-process.ts';

/** Prepares a single Redis server without starting it. */
export async function prepareSingleRedis(
  folder: string,
  guard: OrphanProcessGuard,
  options: Pick<RedisServerOptions, 'fsync' | 'environment'>,
  onEnd: (what: string) => void,
): Promise<ChaosRedis> {
  const own = { ...options, port: await findFreePort(), password: randomBytes(18).toString('base64url'), folder };
  const serverUrl = `redis://:${own.password}@127.0.0.1:${own.port}`;
  const { server: way, url } = await standBefore(serverUrl);
  return {
    ...{ url, ways: [way], serverUrls: [serverUrl] },
    member: new FaultTargetProcess('redis', async () => (await startRedis(own, guard)).process, onEnd),
    [Symbol.asyncDispose]: () => way[Symbol.asyncDispose](),
  };
}
