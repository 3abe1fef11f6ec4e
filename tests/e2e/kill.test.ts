import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { Redis } from 'ioredis';
import { parseTransition, TRANSITION_FIELD, type Transition } from '../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { AlertListener } from '../../runtime/terminal/alert-listener.ts';
import { eventually } from '../support/eventually.ts';
import { holdCommits, holdInserts } from '../support/held-inserts.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';

let platform: TestPlatform;
let fleet: LiveFleet;
before(async () => {
  platform = await startPlatform();
  fleet = await LiveFleet.open(platform);
});
after(async () => {
  await fleet[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

// Otherwise one failure fails the following tests too.
afterEach(() => platform.redis.resume());

/**
 * Pauses Redis with a batch on its way into the log. Ingest soon gives up on a paused Redis, so a slow machine can miss
 * that moment, and tries again.
 */
async function pauseRedisUnderLoad(): Promise<void> {
  await eventually(async () => {
    platform.redis.resume();
    await fleet.accepts(50);
    await fleet.catchesUp();
    platform.redis.pause();
    await eventually(async () => {
      assert.equal(await platform.metric('ingest', 'ingest_in_flight_requests'), fleet.size, 'not every device waits');
      // Envelopes queue only behind a batch that has been sent.
      assert.ok((await platform.metric('ingest', 'admit_queue_depth')) > 0, 'none is queued');
    }, 5000);
  }, 120_000);
}

async function loadTransitions(redisUrl: string): Promise<readonly Transition[]> {
  const redis = new Redis(redisUrl);
  const entries = await redis.xrange(redisKeys.alerts, '-', '+');
  redis.disconnect();
  return entries.map(([, fields]) => {
    const transition = parseTransition(fields[fields.indexOf(TRANSITION_FIELD) + 1] ?? '');
    assert.ok(transition !== undefined);
    return transition;
  });
}

test('a Redis that is killed with writes under way loses nothing that was acknowledged', async () => {
  fleet.measure();
  await pauseRedisUnderLoad();
  await platform.redis.kill9();
  await platform.redis.restart();
  await fleet.accepts(50);
  await fleet.rest();
  await fleet.assertStoredOnce();
});

test('an ingest that is killed between the log and its reply loses nothing: devices find out and go on', async () => {
  fleet.measure();
  await pauseRedisUnderLoad();
  await platform.kill9('ingest');
  platform.redis.resume();
  await platform.start('ingest');
  await fleet.accepts(50);

  const { packsAlreadyDelivered } = await fleet.rest();
  await fleet.assertStoredOnce();
  assert.ok(packsAlreadyDelivered > 0, 'no reply was lost');
});

test('a worker that is killed with a batch in the database loses nothing and stores nothing twice, committed or not', async () => {
  fleet.measure();
  await fleet.accepts(50);

  await using neverCommitted = await holdInserts(platform.stores.databaseUrl);
  await neverCommitted.oneWaits();
  await platform.kill9('worker');
  await neverCommitted.discard();
  await platform.start('worker');
  await eventually(async () =>
    assert.ok((await platform.metric('worker', 'persist_rows_total')) > 0, 'no row is stored'),
  );

  await using committed = await holdCommits(platform.stores.databaseUrl);
  await committed.oneWaits();
  await platform.kill9('worker');
  await committed.release();
  await fleet.accepts(50);
  await platform.start('worker');
  await fleet.rest();
  await fleet.assertStoredOnce();
  assert.ok((await platform.metric('worker', 'persist_known_rows_total')) > 0, 'nothing was delivered again');
});

test('a worker that is killed right after an alert does not raise it again', async () => {
  await platform.applyRules('tests/support/strong-motion.json');
  let onAlert: () => void = () => undefined;
  const firstAlert = new Promise<void>((resolve) => (onAlert = resolve));
  await using subscriber = new AlertListener(platform.alertsUrl, () => onAlert());
  await subscriber.open(platform.createAlertToken);
  fleet.measure('quake');
  await firstAlert;
  await platform.kill9('worker');
  await platform.start('worker');
  const before = subscriber.delivered;
  await eventually(() => assert.ok(subscriber.delivered > before + 3, 'no alert of another device'));
  await fleet.rest();
  await fleet.assertStoredOnce();

  const transitions = await loadTransitions(platform.stores.redisUrl);
  const lives = transitions.filter(({ kind }) => kind === 'raised').map((transition) => transition.subject);
  assert.equal(new Set(lives).size, lives.length, 'an alert was raised twice');
});
