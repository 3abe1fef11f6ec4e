import { z } from 'zod';
import type { Redis } from './open-redis.ts';
import { defineLuaScript } from './script.ts';

export interface StreamBacklog {
  readonly entries: number;
  /** Age of the oldest such entry; 0 if there is none. */
  readonly ageS: number;
}

const replySchema = z.tuple([z.number(), z.number()]).nullable();

/** Resolves to undefined if the stream or group does not exist. */
export type BacklogReader = (stream: string, group: string) => Promise<StreamBacklog | undefined>;

export function createBacklogReader(redis: Redis): BacklogReader {
  const script = defineLuaScript(redis, 'ttBacklog', 'backlog.lua', import.meta.url);
  return async (stream, group) => {
    const reply = replySchema.parse(await script([stream], [group]));
    return reply === null ? undefined : { entries: reply[0], ageS: reply[1] / 1000 };
  };
}
