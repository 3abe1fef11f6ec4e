import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ColdStore } from '../support/compat/cold-store.ts';
import { startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { lacksNativeNode, prepareNativeNode } from '../support/native-node.ts';
import { startPlatform } from '../support/platform.ts';
import {
  assertReadingsStoredOnce,
  CONTROL_PLANE,
  describePacking,
  ingestPortOf,
  needs,
  runReleasedCommand,
  SETTINGS,
  startControlPlane,
  upgradeStopped,
} from '../support/compat/upgrade-checks.ts';

const first = lacksNativeNode === false ? await needs('0.1.0') : { skip: lacksNativeNode };

test('0.1.0: its data opens, and its simulator and client keep working', first, async (t) => {
  const release = await buildRelease('0.1.0');
  await using folder = await openScratchFolder(tmpdir(), 'telltale-native-');
  // That release has no server but uWebSockets.js.
  t.mock.property(process, 'execPath', await prepareNativeNode(folder.path));
  await using platform = await startPlatform({}, release).finally(() => t.mock.reset());
  using subscriber = await Subscriber.connect(release, platform, '?auth=required');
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
  using subscriber = await Subscriber.connect(release, platform, '?auth=required');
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

test('0.3.0: its data opens with packing off', await needs('0.3.0'), async () => {
  const release = await buildRelease('0.3.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform);
  await using town = new Town('town', await startControlPlane(platform), ingestPortOf(platform));
  await town.create(10);
  await town.createExtended();
  await town.raiseEarthquake();
  await runReleasedCommand(platform, ['chunks', 'enable']);
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  assert.deepEqual(await describePacking(platform), { packsDays: false, dropsMinutes: false });
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await assertReadingsStoredOnce(platform, fleet, town.network.acknowledged);
  await runReleasedCommand(platform, ['audit', 'verify']);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});

test('0.4.0: its data opens with its minutes kept', await needs('0.4.0'), async () => {
  const release = await buildRelease('0.4.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform);
  await using town = new Town('town', await startControlPlane(platform), ingestPortOf(platform));
  await town.create(10);
  await town.createExtended();
  await town.createRelay();
  await town.raiseEarthquake();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  assert.deepEqual(await describePacking(platform), { packsDays: true, dropsMinutes: false });
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await assertReadingsStoredOnce(platform, fleet, town.network.acknowledged);
  await runReleasedCommand(platform, ['audit', 'verify']);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});

test("0.5.0: its data opens, and a silent sensor's alert continues", await needs('0.5.0'), async () => {
  const release = await buildRelease('0.5.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform);
  const admin = await startControlPlane(platform);
  await using town = new Town('town', admin, ingestPortOf(platform));
  await town.create(10);
  await town.createExtended();
  await town.createRelay();
  await town.createProbesAndRecords();
  await town.raiseEarthquake();
  const coldStore = new ColdStore(admin, ingestPortOf(platform), platform.stores.redisUrl);
  await coldStore.raiseAlert();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform, CONTROL_PLANE);
  await platform.accepts(100);
  await subscriber.receives(20);
  assert.deepEqual(await describePacking(platform), { packsDays: true, dropsMinutes: true });
  await town.assertIntact();
  await town.assertPendingAreDelivered();
  await coldStore.assertAlertIsActive();
  await coldStore.endAlertByReading();
  await assertReadingsStoredOnce(platform, fleet, [...town.network.acknowledged, ...coldStore.acknowledged]);
  await runReleasedCommand(platform, ['audit', 'verify']);
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});
