import { z } from 'zod';
import type { Redis, RedisConnection } from '../../platform/redis/open-redis.ts';

/** Small pages, because an entry can be 23 kB and all shards are copied concurrently. */
const PAGE = 100;

/** RESP2 returns a map as alternating names and values. */
const fields = z
  .array(z.unknown())
  .transform((list) =>
    Object.fromEntries(list.flatMap((name, at) => (at % 2 === 0 ? [[String(name), list[at + 1]]] : []))),
  );
const streamSchema = fields.pipe(
  z.object({ 'last-generated-id': z.string(), 'entries-added': z.int(), 'max-deleted-entry-id': z.string() }),
);
const groupsSchema = z.array(
  fields.pipe(z.object({ name: z.string(), 'last-delivered-id': z.string(), 'entries-read': z.int().nullable() })),
);
const pendingSchema = z.array(z.tuple([z.string(), z.string(), z.int(), z.int()]));

/** Copies a stream with its entry ids, counters, consumer groups and unacknowledged entries. */
export async function copyStream(source: RedisConnection, target: Redis, key: string): Promise<void> {
  // Creates the stream even if it has no entries: its last id and its groups still matter.
  await target.xgroup('CREATE', key, 'move', '0', 'MKSTREAM');
  await target.xgroup('DESTROY', key, 'move');
  for (let start = '-'; ;) {
    const entries = await source.xrangeBuffer(key, start, '+', 'COUNT', PAGE);
    if (entries.length === 0) break;
    await Promise.all(entries.map(([id, values]) => target.xadd(key, id, ...values)));
    start = `(${String(entries.at(-1)?.[0])}`;
  }
  const info = streamSchema.parse(await source.xinfo('STREAM', key));
  const counters = ['ENTRIESADDED', info['entries-added'], 'MAXDELETEDID', info['max-deleted-entry-id']];
  await target.call('xsetid', key, info['last-generated-id'], ...counters);
  for (const group of groupsSchema.parse(await source.xinfo('GROUPS', key))) {
    await target.xgroup(
      'CREATE',
      key,
      group.name,
      group['last-delivered-id'],
      'ENTRIESREAD',
      group['entries-read'] ?? -1,
    );
    await copyPending(source, target, key, group.name);
  }
}

async function copyPending(source: RedisConnection, target: Redis, key: string, group: string): Promise<void> {
  for (let start = '-'; ;) {
    const pending = pendingSchema.parse(await source.xpending(key, group, start, '+', PAGE));
    if (pending.length === 0) return;
    await Promise.all(
      pending.map(([id, consumer, idleMs, deliveries]) =>
        target.call('xclaim', key, group, consumer, 0, id, 'IDLE', idleMs, 'RETRYCOUNT', deliveries, 'FORCE', 'JUSTID'),
      ),
    );
    start = `(${String(pending.at(-1)?.[0])}`;
  }
}
