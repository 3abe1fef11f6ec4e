/** Waits until a running worker has processed all that was accepted so far. A test can then assert at once what it did, or did not do. */
import assert from 'node:assert/strict';
import { CHECKPOINT_CURSOR_FIELD } from '../../contracts/redis/detect-checkpoint.ts';
import { QUORUM_CURSOR_FIELD } from '../../contracts/redis/quorum-checkpoint.ts';
import { consumerGroups, redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { eventually } from './eventually.ts';

const DEADLINE_MS = 60_000;

export async function untilProjected(redis: Redis, version: string): Promise<void> {
  await eventually(async () => {
    const projected = Number(await redis.get(redisKeys.registryVersion));
    assert.ok(projected >= Number(version), `the worker has projected registry version ${projected}, not ${version}`);
  }, DEADLINE_MS);
}

/** Storage has acknowledged every pack, which it may do only after the commit. */
export async function untilAcknowledged(redis: Redis): Promise<void> {
  await forEachShard(redis, async (shard) => {
    const stream = redisKeys.readings(shard);
    await untilPassed(redis, stream, 'storage', async (lastId) => {
      const groups = (await redis.xinfo('GROUPS', stream)) as string[][];
      const group = groups.find((fields) => fields.includes(consumerGroups.persist)) ?? [];
      const pending = await redis.xpending(stream, consumerGroups.persist, '-', lastId, 1);
      assert.equal(pending.length, 0, `storage has read a pack of ${stream}, but has not committed it`);
      return group[group.indexOf('last-delivered-id') + 1];
    });
  });
}

/** The rules of single devices have evaluated every pack. */
export async function untilDetected(redis: Redis): Promise<void> {
  await forEachShard(redis, (shard) =>
    untilPassed(redis, redisKeys.readings(shard), 'detection', () =>
      redis.hget(redisKeys.detect(shard), CHECKPOINT_CURSOR_FIELD),
    ),
  );
}

/** The quorum rules have also evaluated the resulting triggers. */
export async function untilAssociated(redis: Redis): Promise<void> {
  await untilDetected(redis);
  await untilPassed(redis, redisKeys.triggers, 'association', () =>
    redis.hget(redisKeys.associate, QUORUM_CURSOR_FIELD),
  );
}

async function forEachShard(redis: Redis, wait: (shard: number) => Promise<void>): Promise<void> {
  const count = Number((await redis.get(redisKeys.shardCount)) ?? assert.fail('the log has no shards'));
  await Promise.all(Array.from({ length: count }, (_, shard) => wait(shard)));
}

/** Waits until a reader's cursor has reached the entry that is now the last of the stream. */
async function untilPassed(
  redis: Redis,
  stream: string,
  reader: string,
  readCursor: (lastId: string) => Promise<string | null | undefined>,
): Promise<void> {
  const [[lastId] = []] = await redis.xrevrange(stream, '+', '-', 'COUNT', 1);
  if (lastId === undefined) return;
  await eventually(async () => {
    const unread = await redis.xrange(stream, `(${(await readCursor(lastId)) ?? '0'}`, lastId, 'COUNT', 1);
    assert.equal(unread.length, 0, `${reader} has not reached the end of ${stream}`);
  }, DEADLINE_MS);
}
