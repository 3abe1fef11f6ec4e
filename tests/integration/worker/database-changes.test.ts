import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { DatabaseChangeListener, SnapshotPublisher } from '../../../platform/redis/database-changes.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createProjector } from '../../support/projecting.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

/** Is not audited, and does not raise the registry's version. */
const WRITE = 'UPDATE chunk_storage SET enabled = NOT enabled';
/** Without a change, the worker reads the chunk setting every 30 s. */
const BEFORE_NEXT_POLL_MS = 20_000;

async function openListener({ server, redis }: WorkerStores): Promise<DatabaseChangeListener> {
  const listener = new DatabaseChangeListener(
    { url: server.url, name: 'test-listener' },
    createLogger('test', 'silent'),
  );
  await eventually(async () => assert.equal((await redis.pubsub('NUMSUB', redisChannels.databaseSnapshot))[1], 1));
  return listener;
}

const untilNoted = ({ changes }: DatabaseChangeListener, atMs: number): Promise<void> =>
  eventually(() => assert.equal(changes.lastMs, atMs));

test('any write to the database is noted as a change, and nothing dozes while no worker publishes', async () => {
  await using stores = await openWorkerStores();
  using listener = await openListener(stores);
  using clock = new ManualClock('performance.now', 'setTimeout');
  const projector = createProjector(stores);
  assert.equal(listener.changes.lastMs, Infinity);
  await projector.check();
  await untilNoted(listener, performance.now());

  clock.advance(1);
  await stores.database.query(WRITE);
  await projector.check();
  await untilNoted(listener, performance.now());

  clock.advance(3000);
  assert.equal(listener.changes.lastMs, Infinity);
});

test('an idle worker passes on a chunk setting that was changed without an audit entry', async () => {
  await using stores = await openWorkerStores();
  await using _worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  const untilFlagIs = (flag: number) =>
    eventually(async () => assert.equal(await stores.redis.exists(redisKeys.chunksEnabled), flag), BEFORE_NEXT_POLL_MS);
  await untilFlagIs(1);
  // The worker polls quickly for two seconds after its start, which ends before it has repeated a snapshot twice.
  const subscriber = new Redis(stores.server.url);
  try {
    await subscriber.subscribe(redisChannels.databaseSnapshot);
    for (let count = 0; count < 3; count += 1) await once(subscriber, 'message');
  } finally {
    subscriber.disconnect();
  }
  await stores.database.query(WRITE);
  await untilFlagIs(0);
});

test('a snapshot that was lost is repeated', async () => {
  await using stores = await openWorkerStores();
  using clock = new ManualClock('performance.now');
  const publisher = new SnapshotPublisher(stores.redis);
  publisher.report('7:7:');
  await stores.redis.ping();

  using listener = await openListener(stores);
  const notedMs: number[] = [];
  listener.changes.sleepers.add(() => notedMs.push(listener.changes.lastMs));
  clock.advance(2000);
  publisher.report('7:7:');
  await eventually(() => assert.equal(notedMs[0], performance.now()));
});
