import { z } from 'zod';
import type { Redis } from './open-redis.ts';
import { defineLuaScript } from './script.ts';
import { groupShardsBySlot } from './shard-batches.ts';

export interface StreamBacklog {
  readonly entries: number;
  /** Age of the oldest such entry; 0 if there is none. */
  readonly ageS: number;
}

interface ConsumedStream {
  readonly key: string;
  readonly group: string;
}

const replySchema = z.array(z.tuple([z.number(), z.number()]).nullable());

/** Resolves to the backlogs in the order of the streams. One is undefined if its stream or group does not exist. */
export type BacklogReader = (streams: readonly ConsumedStream[]) => Promise<(StreamBacklog | undefined)[]>;

export function createBacklogReader(redis: Redis): BacklogReader {
  const script = defineLuaScript(redis, 'ttBacklog', 'backlog.lua', import.meta.url);
  const read = async (streams: readonly ConsumedStream[]) => {
    const keys = streams.map(({ key }) => key);
    const groups = streams.map(({ group }) => group);
    const reply = replySchema.parse(await script(keys, groups));
    return reply.map((each) => (each === null ? undefined : { entries: each[0], ageS: each[1] / 1000 }));
  };
  return async (streams) => (await Promise.all(groupShardsBySlot(redis, streams).map(read))).flat();
}
