import { z } from 'zod';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { scanTelltaleKeys } from '../../../platform/redis/scan-keys.ts';
import { BATCH_BYTES, type RecordOf } from './records.ts';

type Command = RecordOf<'redis'>['commands'][number];

/** Small pages, so that no reply delays an alert: a log entry can be 23 kB. */
const PAGE = 100;
const SCANS = {
  hash: ['hscanBufferStream', 'hset'],
  set: ['sscanBufferStream', 'sadd'],
  zset: ['zscanBufferStream', 'zadd'],
} as const;
/** Keys that describe running processes or current alerts. The services rebuild them, as after a loss of Redis. */
const LEFT_OUT = [
  // Downtime notices are kept. Without them, a restored outage would be announced again.
  /^tt:\{alerts\}:(?!downtime-notice:)/,
  /^tt:\{(triggers|jobs|demo|firmware)\}|^\{tt:jobs\}/,
  // A new epoch rejects replays of messages that were accepted after the backup.
  /^tt:\{\w+\}:(lease|epoch|trust|barrier|detect-lag|heard|heard-version)$/,
  // Without a version, the projection is compared with the database in full.
  /^tt:\{registry\}:(shards|workers|writer|version|named-version)$/,
  /^tt:\{push\}:(tests$|levels:|closings:)|^tt:\{security\}:(exposure|retention)$/,
];
const CHECKPOINT = /^tt:\{\d+\}:detect$/;

/** Reads Redis by value, so that a restore works with any version, and between a single server and a cluster. */
export async function* dumpRedis(redis: Redis): AsyncGenerator<RecordOf<'redis'>> {
  let [commands, bytes]: [Command[], number] = [[], 0];
  for await (const page of scanTelltaleKeys(redis)) {
    const keys = page.filter((key) => !LEFT_OUT.some((pattern) => pattern.test(key)));
    const details = await Promise.all(keys.map((key) => Promise.all([redis.type(key), redis.pexpiretime(key)])));
    for (const [at, [type, expiresAtMs]] of details.entries()) {
      const key = keys[at] ?? '';
      // SCAN may return a key twice.
      commands.push(['unlink', key]);
      for await (const command of dumpKey(redis, key, type)) {
        commands.push(command);
        bytes += command.reduce((sum, part) => sum + part.length + PAGE, 0);
        if (bytes < BATCH_BYTES) continue;
        yield { type: 'redis', commands };
        [commands, bytes] = [[], 0];
      }
      if (expiresAtMs > 0) commands.push(['pexpireat', key, Buffer.from(String(expiresAtMs))]);
    }
  }
  yield { type: 'redis', commands };
}

async function* dumpKey(redis: Redis, key: string, type: string): AsyncGenerator<Command> {
  if (type === 'stream') yield* dumpStream(redis, key);
  else if (type === 'string') {
    const value = await redis.getBuffer(key);
    if (value !== null) yield ['set', key, value];
  } else if (type === 'hash' || type === 'set' || type === 'zset') {
    const [scan, write] = SCANS[type];
    for await (const page of redis[scan](key, { count: PAGE }) as AsyncIterable<Buffer[]>) {
      // ZSCAN returns each member before its score; ZADD takes the score first.
      const values = type === 'zset' ? page.toReversed() : CHECKPOINT.test(key) ? baselinesOf(page) : page;
      if (values.length > 0) yield [write, key, ...values];
    }
  } else if (type !== 'none')
    throw new CommandFailure(`Redis key ${key} is a ${type}, which Telltale does not use: delete it`);
}

/** Deviation rules take long to learn, and have no timers. Other rule states would raise alerts from old readings. */
function baselinesOf(fields: readonly Buffer[]): Buffer[] {
  return fields.filter((_, at) => fields[at | 1]?.includes('"kind":"deviation"'));
}

/** Reads the entries that PostgreSQL may lack. The others were committed before its snapshot, which is taken later. */
async function* dumpStream(redis: Redis, key: string): AsyncGenerator<Command> {
  const [[last] = []] = await redis.xrevrange(key, '+', '-', 'COUNT', 1);
  if (last === undefined) return;
  for (let start = await findUnstoredStart(redis, key); ;) {
    const entries = await redis.xrangeBuffer(key, start, last, 'COUNT', PAGE);
    if (entries.length === 0) return;
    for (const [id, fields] of entries) yield ['xadd', key, id, ...fields];
    start = `(${String(entries.at(-1)?.[0])}`;
  }
}

async function findUnstoredStart(redis: Redis, key: string): Promise<string> {
  const groups = z.array(z.array(z.coerce.string())).parse(await redis.xinfo('GROUPS', key));
  const group = groups.find(
    (flat) => key !== redisKeys.alerts || streamFieldValue(flat, 'name') === consumerGroups.storeAlerts,
  );
  if (group === undefined) return '-';
  // Read after the group's position, so that an entry delivered in between is not missed.
  const [, oldestPending] = await redis.xpending(key, streamFieldValue(group, 'name') ?? '');
  return typeof oldestPending === 'string' ? oldestPending : `(${streamFieldValue(group, 'last-delivered-id')}`;
}
