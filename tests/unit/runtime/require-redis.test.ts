import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { requireRedis } from '../../../runtime/servers/require-redis.ts';

test('a Redis that does not answer stops the start with one message that has the cause and the fix', async () => {
  const url = `redis://127.0.0.1:${await findFreePort()}`;
  await assert.rejects(
    requireRedis(url, () => undefined, { noticeMs: 60_000, limitMs: 100 }),
    {
      message: /^Cannot use Redis at REDIS_URL: (nothing listens at that address|it does not answer)\. Check the host/,
    },
  );
});
