import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createScratchFolder } from '../../support/backups.ts';
import { runTelltale } from '../../support/command-line.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

const ITEM_BYTES = 10_000;
/** Items in each store at first: 4 MB. */
const ITEMS = 400;
/** Samples what survives a collection: resident memory would also count garbage, which varies from run to run. */
const PRINT_PEAK = `
  let peak = 0;
  const sample = () => {
    gc();
    gc();
    const { heapUsed, external } = process.memoryUsage();
    peak = Math.max(peak, heapUsed + external);
    setTimeout(sample, 500).unref();
  };
  sample();
  process.on('exit', () => (sample(), console.error('peak bytes', peak)));`;

test('memory stays level at ten times the data', async (context) => {
  await using stores = await openWorkerStores();
  await using scratch = await createScratchFolder();
  await stores.redis.client('SETNAME', 'test');
  const settings = {
    DATABASE_URL: stores.databaseUrl,
    REDIS_URL: stores.server.url,
    TELLTALE_BACKUP_PASSPHRASE: 'passphrase',
    NODE_OPTIONS: `--expose-gc --import="data:text/javascript,${encodeURIComponent(PRINT_PEAK)}"`,
  };
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await runTelltale([...args, '--json'], settings, {});
    assert.equal(code, 0, stderr);
    return { ...(JSON.parse(stdout) as { path: string }), peakMb: Number(/peak bytes (\d+)/.exec(stderr)?.[1]) / 1e6 };
  };
  const addAndMeasure = async (items: number) => {
    await stores.database.query(
      `INSERT INTO places (id, name, position, registry_version)
       SELECT gen_random_uuid(), repeat('x', $1), 'POINT(0 0)', 1 FROM generate_series(1, $2)`,
      [ITEM_BYTES, items],
    );
    const pack = 'x'.repeat(ITEM_BYTES);
    await Promise.all(Array.from({ length: items }, () => stores.redis.xadd(redisKeys.readings(0), '*', 'pack', pack)));
    const backup = await run('backup', scratch.path);
    return { backup: backup.peakMb, restore: (await run('restore', backup.path, '--yes')).peakMb };
  };
  const [small, large] = [await addAndMeasure(ITEMS), await addAndMeasure(9 * ITEMS)];
  context.diagnostic(`peak MB: ${JSON.stringify({ small, large })}`);
  assert.equal(await stores.redis.xlen(redisKeys.readings(0)), 10 * ITEMS);
  // Holding either store in memory would take at least twice this.
  const allowedMb = (9 * ITEMS * ITEM_BYTES) / 1e6 / 2;
  assert.ok(
    large.backup < small.backup + allowedMb && large.restore < small.restore + allowedMb,
    JSON.stringify({ small, large }),
  );
});
