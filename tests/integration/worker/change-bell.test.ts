import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { ChangeBell, ChangeBellRinger } from '../../../platform/redis/change-bell.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { createProjector } from '../../support/projecting.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

/** Is not audited, and does not raise the registry's version. */
const WRITE = 'UPDATE chunk_storage SET enabled = NOT enabled';

async function openBell({ server, redis }: WorkerStores): Promise<ChangeBell> {
  const bell = new ChangeBell({ url: server.url, name: 'test-bell' }, createLogger('test', 'silent'));
  await eventually(async () => assert.equal((await redis.pubsub('NUMSUB', redisChannels.databaseSnapshot))[1], 1));
  return bell;
}

const untilRung = ({ changes }: ChangeBell, atMs: number): Promise<void> =>
  eventually(() => assert.equal(changes.lastMs, atMs));

test('any write to the database rings the bell, and nothing dozes while no worker is heard', async () => {
  await using stores = await openWorkerStores();
  using bell = await openBell(stores);
  using clock = new ManualClock('performance.now', 'setTimeout');
  const projector = createProjector(stores);
  assert.equal(bell.changes.lastMs, Infinity);
  await projector.check();
  await untilRung(bell, performance.now());

  clock.advance(1);
  await stores.database.query(WRITE);
  await projector.check();
  await untilRung(bell, performance.now());

  clock.advance(3000);
  assert.equal(bell.changes.lastMs, Infinity);
});

test('a ring that was lost is repeated', async () => {
  await using stores = await openWorkerStores();
  using clock = new ManualClock('performance.now');
  const ringer = new ChangeBellRinger(stores.redis);
  ringer.report('7:7:');
  await stores.redis.ping();

  using bell = await openBell(stores);
  const rings: number[] = [];
  bell.changes.sleepers.add(() => rings.push(bell.changes.lastMs));
  clock.advance(2000);
  ringer.report('7:7:');
  await eventually(() => assert.equal(rings[0], performance.now()));
});
