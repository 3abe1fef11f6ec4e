import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { MAX_CLOCK_AHEAD_MS } from '../../contracts/redis/shard-epoch.ts';
import { DEFAULT_SHARD_COUNT } from '../../contracts/redis/shard.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { archiveOf, fails, succeeds } from '../support/backups.ts';
import { runTelltale } from '../support/command-line.ts';
import { eventually } from '../support/eventually.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { startPlatform } from '../support/platform.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

/** A new epoch rejects what was signed before it, plus the allowed clock error. Clocks this far ahead wait least. */
const AHEAD_MS = MAX_CLOCK_AHEAD_MS - 5000;

async function loadAlerts(databaseUrl: string): Promise<readonly { id: string; state: string }[]> {
  await using database = openDatabase(databaseUrl);
  return (await database.query<{ id: string; state: string }>('SELECT id, state FROM alerts')).rows;
}

test('separate services come back from an archive with their log, each reading once, and without live alerts', async () => {
  await using platform = await startPlatform();
  const { databaseUrl, redisUrl } = platform.stores;
  const telltale = (...args: string[]) => runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl });
  await platform.applyRules('tests/support/strong-motion.json');
  await using fleet = await LiveFleet.open(platform);
  fleet.measure('quake');
  await eventually(async () => assert.ok((await loadAlerts(databaseUrl)).length > 0, 'no alert is stored'));
  // From here on, acknowledged readings are only in Redis, and no rule has seen them.
  await platform.kill9('worker');
  await fleet.accepts(50);
  await fleet.rest();
  const alerts = await loadAlerts(databaseUrl);
  const archive = await archiveOf(telltale('backup', join(platform.folder, 'backups'), '--json'));
  await fails(telltale('restore', archive, '--yes'), /Telltale is running on this Redis .* stop all its services/);

  for (const service of ['ingest', 'broadcaster'] as const) await platform.kill9(service);
  await platform.wipeStores();
  await platform.redis.restart();
  const restoredAtMs = Date.now();
  await succeeds(telltale('restore', archive));
  await Promise.all(DATA_PLANE_SERVICES.map((service) => platform.start(service)));
  await fleet.assertStoredOnce();

  // The devices go on with their keys and nonces.
  fleet.measure('calm', AHEAD_MS);
  await fleet.accepts(50);
  await fleet.rest();
  await fleet.assertStoredOnce();

  const redis = new Redis(redisUrl);
  using _ = { [Symbol.dispose]: () => redis.disconnect() };
  for (let shard = 0; shard < DEFAULT_SHARD_COUNT; shard += 1) {
    const epoch = (await redis.get(redisKeys.epoch(shard))) ?? '';
    assert.ok(Number(epoch.split(':')[1]) >= restoredAtMs + MAX_CLOCK_AHEAD_MS, `shard ${shard} accepts replays`);
    const [[last] = []] = await redis.xrevrange(redisKeys.readings(shard), '+', '-', 'COUNT', 1);
    if (last === undefined) continue;
    await eventually(async () => assert.equal(await redis.hget(redisKeys.detect(shard), 'position'), last));
  }
  assert.equal(await redis.xlen(redisKeys.alerts), 0, 'the restored shaking was announced');
  const restored = new Map((await loadAlerts(databaseUrl)).map(({ id, state }) => [id, state]));
  assert.ok(alerts.every(({ id }) => restored.has(id)));
  assert.ok(![...restored.values()].includes('active'));
});
