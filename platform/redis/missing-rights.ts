import { z } from 'zod';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { channelIn } from './channel-in.ts';
import type { Redis } from './open-redis.ts';
import { defineScript } from './script.ts';

const replySchema = z.array(z.string().transform((text) => z.array(z.string()).parse(JSON.parse(text))));

/** Who needs the rights: `all` services together, or one alone, which may have a user of its own. */
export type NeededBy = 'all' | 'ingest' | 'worker';

/** One command for each right that docs/install.md names. */
function commandsOf(redis: Redis, neededBy: NeededBy): readonly (readonly string[])[] {
  const channel = channelIn(redis, redisChannels.alerts);
  const read = ['GET', redisKeys.registryVersion];
  const tell = [
    ['XADD', redisKeys.alerts, '*', 'field', 'value'],
    ['PUBLISH', channel, 'message'],
  ];
  if (neededBy === 'ingest') return [read];
  if (neededBy === 'worker') return [read, ...tell];
  return [
    read,
    ...tell,
    ['ZADD', '{tt:jobs}:people:delayed', '0', 'job'],
    ['SUBSCRIBE', channel],
    ['MULTI'],
    ['INFO'],
    ['TIME'],
    ['WAIT', '0', '0'],
  ];
}

/** What the user of this connection may not do and has to, for people; empty when nothing is missing. */
export async function findMissingRights(redis: Redis, neededBy: NeededBy = 'all'): Promise<readonly string[]> {
  const script = defineScript(redis, 'ttMissingRights', 'missing-rights.lua', import.meta.url);
  try {
    const commands = commandsOf(redis, neededBy).map((command) => JSON.stringify(command));
    return replySchema.parse(await script([], commands)).map(([name = '', first = '']) => `${name} ${first}`.trim());
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('NOPERM')) return ['EVAL'];
    throw error;
  }
}
