import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Redis, RedisConnection } from '../../platform/redis/open-redis.ts';
import { CommandFailure } from '../process/failure.ts';
import { copyStream } from './copy-stream.ts';

const PAGE = 200;
/** PEXPIRETIME's reply for a missing key. */
const NO_SUCH_KEY = -2;

interface KeyType {
  readonly lengthCommand: string;
  readonly copy: (source: RedisConnection, target: Redis, key: string) => Promise<void>;
}

/** By value rather than by DUMP and RESTORE, whose format an older Redis or Valkey may reject. */
const TYPES: Readonly<Record<string, KeyType>> = {
  string: { lengthCommand: 'strlen', copy: copyString },
  list: { lengthCommand: 'llen', copy: copyList },
  stream: { lengthCommand: 'xlen', copy: copyStream },
  hash: { lengthCommand: 'hlen', copy: copyByScan('hscanBufferStream', 'hset') },
  set: { lengthCommand: 'scard', copy: copyByScan('sscanBufferStream', 'sadd') },
  // ZSCAN returns each member before its score; ZADD takes the score first.
  zset: { lengthCommand: 'zcard', copy: copyByScan('zscanBufferStream', 'zadd', (page) => page.toReversed()) },
};

/**
 * Copies every key with its expiry and verifies its length. Skips the shard count key, which marks the move as
 * unfinished. Returns the number of keys.
 * @param source a RESP2 connection to a server with no writers
 */
export async function copyRedis(source: RedisConnection, target: Redis): Promise<number> {
  const copied = new Set<string>();
  for await (const page of source.scanStream({ count: PAGE }) as AsyncIterable<string[]>) {
    // SCAN may return a key twice.
    const keys = [...new Set(page)].filter((key) => key !== redisKeys.shardCount && !copied.has(key));
    await Promise.all(keys.map((key) => copyKey(source, target, key)));
    for (const key of keys) copied.add(key);
  }
  return copied.size;
}

async function copyKey(source: RedisConnection, target: Redis, key: string): Promise<void> {
  const name = await source.type(key);
  if (name === 'none') return;
  const type = TYPES[name];
  if (type === undefined)
    throw new CommandFailure(`Redis key ${key} is a ${name}, which Telltale does not use: delete it`);
  await type.copy(source, target, key);
  const [expected, copied] = await Promise.all([
    source.call(type.lengthCommand, key),
    target.call(type.lengthCommand, key),
  ]);
  const expiresAtMs = await source.pexpiretime(key);
  if (expiresAtMs === NO_SUCH_KEY) {
    // The key expired during the copy.
    await target.del(key);
  } else if (copied !== expected) {
    throw new CommandFailure(`Redis key ${key} has length ${String(expected)}, but its copy has ${String(copied)}`);
  } else if (expiresAtMs > 0) {
    await target.pexpireat(key, expiresAtMs);
  }
}

async function copyString(source: RedisConnection, target: Redis, key: string): Promise<void> {
  const value = await source.getBuffer(key);
  if (value !== null) await target.set(key, value);
}

async function copyList(source: RedisConnection, target: Redis, key: string): Promise<void> {
  for (let start = 0; ; start += PAGE) {
    const page = await source.lrangeBuffer(key, start, start + PAGE - 1);
    if (page.length === 0) return;
    await target.rpush(key, ...page);
  }
}

function copyByScan(
  scan: `${'h' | 's' | 'z'}scanBufferStream`,
  writeCommand: string,
  toArguments = (page: Buffer[]) => page,
): KeyType['copy'] {
  return async (source, target, key) => {
    for await (const page of source[scan](key, { count: PAGE }) as AsyncIterable<Buffer[]>) {
      if (page.length > 0) await target.call(writeCommand, key, ...toArguments(page));
    }
  };
}
