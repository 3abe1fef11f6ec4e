import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { zstdDecompressSync } from 'node:zlib';
import { withRedis } from '../../../testbed/stack/clients.ts';
import { buildOtherTime } from '../../../testbed/stack/other-time.ts';
import { startRedisServer } from '../../../testbed/stack/redis-server.ts';
import { storedSetPath } from '../../../testbed/stored/stored-set.ts';
import { createScratchFolder } from '../../support/backups.ts';
import { assertRenewalContinues } from '../../support/renewal-takeovers.ts';

/** Redis after the release's worker has evaluated `untilS` seconds of `renewedShaking`. */
interface RecordedRenewal {
  readonly startUs: number;
  readonly untilS: number;
  /** By Redis's clock. */
  readonly stoppedMs: number;
  /** Each key's `DUMP`, in base64. */
  readonly keys: Readonly<Record<string, string>>;
}

for (const release of ['0.6.0', '0.7.0', '0.8.0'] as const) {
  test(`a renewal in a checkpoint of ${release} goes on, without a magnitude or a second alert`, async (t) => {
    const json = zstdDecompressSync(readFileSync(storedSetPath(release, 'renewal.json.zst'))).toString();
    const { startUs, untilS, stoppedMs, keys } = JSON.parse(json) as RecordedRenewal;
    await using time = await buildOtherTime(Math.ceil((stoppedMs - Date.now()) / 1000));
    await using scratch = await createScratchFolder();
    await using server = await startRedisServer(scratch.path, { environment: time.environment });
    const intensity = await withRedis(server.url, async (redis) => {
      for (const [key, dump] of Object.entries(keys)) await redis.restore(key, 0, Buffer.from(dump, 'base64'));
      const course = { startUs, fromS: untilS, takeovers: [] };
      return await withRedis(server.url, (reader) => assertRenewalContinues(t, { redis, reader }, course));
    });
    assert.ok(intensity >= 5, `intensity ${intensity}`);
  });
}
