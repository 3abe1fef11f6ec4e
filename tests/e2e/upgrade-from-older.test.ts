import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { findOutdatedReader } from '../../platform/redis/outdated-readers.ts';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { migrateWith, startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { THIS_BUILD } from '../support/process.ts';
import {
  assertReadingsStoredOnce,
  CONTROL_PLANE,
  describeMinuteDropping,
  describePacking,
  ingestPortOf,
  needs,
  runReleasedCommand,
  SETTINGS,
  startControlPlane,
} from '../support/compat/upgrade-checks.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

/** Stops everything while readings wait in the log, then migrates and starts this build. */
async function upgradeStopped(platform: TestPlatform, others: readonly ('api' | 'notifier')[] = []): Promise<void> {
  await platform.stop('worker');
  await platform.accepts(20);
  await Promise.all([...others, 'ingest' as const, 'broadcaster' as const].map((service) => platform.stop(service)));
  await migrateWith(platform, THIS_BUILD);
  await Promise.all([...DATA_PLANE_SERVICES, ...others].map((service) => platform.start(service, THIS_BUILD)));
}

test('0.1.0: its data opens, and its simulator and client keep working', await needs('0.1.0'), async () => {
  const release = await buildRelease('0.1.0');
  await using platform = await startPlatform({}, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform);
  await platform.accepts(100);
  await subscriber.receives(20);
  await assertReadingsStoredOnce(platform, fleet);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});

test('0.2.0: its earthquakes, accounts and pending deliveries survive an upgrade', await needs('0.2.0'), async () => {
  const release = await buildRelease('0.2.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
  await using town = new Town('town', await startControlPlane(platform), ingestPortOf(platform));
  await town.create(10);
  await town.raiseEarthquake();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await assertReadingsStoredOnce(platform, fleet, town.network.acknowledged);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});

test('0.3.0: its data opens with packing off, and its services are recognised', await needs('0.3.0'), async () => {
  const release = await buildRelease('0.3.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
  await using town = new Town('town', await startControlPlane(platform), ingestPortOf(platform));
  await town.create(10);
  await town.createExtended();
  await town.raiseEarthquake();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);
  assert.equal(await withRedis(platform.stores.redisUrl, findOutdatedReader), 'worker');

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  // Fails if the release takes a process of this build for an older one.
  await runReleasedCommand(platform, ['chunks', 'enable']);
  assert.deepEqual(await describePacking(platform), { isEnabled: false, waitsFor: undefined });
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await assertReadingsStoredOnce(platform, fleet, town.network.acknowledged);
  await runReleasedCommand(platform, ['audit', 'verify']);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});

test('0.4.0: its data opens with its minutes kept, and its services are recognised', await needs('0.4.0'), async () => {
  const release = await buildRelease('0.4.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
  await using town = new Town('town', await startControlPlane(platform), ingestPortOf(platform));
  await town.create(10);
  await town.createExtended();
  await town.createRelay();
  await town.raiseEarthquake();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);
  assert.equal(await withRedis(platform.stores.redisUrl, (redis) => findOutdatedReader(redis, '0.4.0')), 'worker');

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  assert.deepEqual(await describePacking(platform), { isEnabled: true, waitsFor: undefined });
  assert.deepEqual(await describeMinuteDropping(platform), { isEnabled: false, waitsFor: undefined });
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await assertReadingsStoredOnce(platform, fleet, town.network.acknowledged);
  await runReleasedCommand(platform, ['audit', 'verify']);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});
