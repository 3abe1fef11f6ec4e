import { z } from 'zod';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { databaseScopedChannel } from './scoped-channel.ts';
import type { Redis } from './open-redis.ts';
import { defineLuaScript } from './script.ts';

const replySchema = z.array(z.string().transform((text) => z.array(z.string()).parse(JSON.parse(text))));

/** Whose permissions to check: all services, or a single one that may have its own Redis user. */
export type RedisAclScope = 'all' | 'ingest' | 'worker';

/** One sample command for each permission that docs/own-servers.md lists. */
function commandsOf(redis: Redis, scope: RedisAclScope): readonly (readonly string[])[] {
  const channel = databaseScopedChannel(redis, redisChannels.alerts);
  const read = ['GET', redisKeys.registryVersion];
  const publish = [
    ['XADD', redisKeys.alerts, '*', 'field', 'value'],
    ['PUBLISH', channel, 'message'],
  ];
  if (scope === 'ingest') return [read];
  if (scope === 'worker') return [read, ...publish];
  return [
    read,
    ...publish,
    ['ZADD', '{tt:jobs}:people:delayed', '0', 'job'],
    ['SUBSCRIBE', channel],
    ['MULTI'],
    ['INFO'],
    ['TIME'],
    ['WAIT', '0', '0'],
  ];
}

/** Returns the required commands that the connection's ACL user may not run. */
export async function findMissingAclPermissions(
  redis: Redis,
  scope: RedisAclScope = 'all',
): Promise<readonly string[]> {
  const script = defineLuaScript(redis, 'ttMissingRights', 'missing-rights.lua', import.meta.url);
  try {
    const commands = commandsOf(redis, scope).map((command) => JSON.stringify(command));
    return replySchema.parse(await script([], commands)).map(([name = '', first = '']) => `${name} ${first}`.trim());
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('NOPERM')) return ['EVAL'];
    throw error;
  }
}
