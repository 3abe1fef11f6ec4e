import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { DatabaseChangeListener, SnapshotPublisher } from '../../../platform/redis/database-changes.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createProjector } from '../../support/projecting.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

/** Is not audited, and does not raise the registry's version. */
const WRITE = 'UPDATE chunk_storage SET enabled = NOT enabled';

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
