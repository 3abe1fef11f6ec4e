import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ColdStore } from '../support/compat/cold-store.ts';
import { FormulaAlert } from '../support/compat/formula-alert.ts';
import { migrateWith, startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { THIS_BUILD } from '../support/process.ts';
import {
  assertReadingsStoredOnce,
  CONTROL_PLANE,
  describePacking,
  ingestPortOf,
  needs,
  rollBack,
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

test('0.3.0: its data opens with packing off', await needs('0.3.0'), async () => {
  const release = await buildRelease('0.3.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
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
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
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
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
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

test('0.6.0: its data opens, and a rollback to it loses and duplicates nothing', await needs('0.6.0'), async () => {
  const release = await buildRelease('0.6.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform.alertsUrl);
  const admin = await startControlPlane(platform);
  const foundTown = async (town: Town, longitude: number): Promise<void> => {
    await town.create(longitude);
    await town.createExtended();
    await town.createRelay();
    await town.createProbesAndRecords();
    await town.createFormulaAndAppChannel();
    await town.raiseEarthquake();
  };
  await using before = new Town('before', admin, ingestPortOf(platform));
  await foundTown(before, 10);
  const coldStore = new ColdStore(admin, ingestPortOf(platform), platform.stores.redisUrl);
  await coldStore.raiseAlert();
  await using formula = new FormulaAlert(admin, platform);
  await formula.raise();
  await using fleet = await startLoad(platform);
  await subscriber.receives(20);

  await upgradeStopped(platform, CONTROL_PLANE);
  await subscriber.receives(20);
  await before.assertIntact();
  await before.assertPendingAreDelivered();
  await coldStore.assertIncident();
  await using after = new Town('after', admin, ingestPortOf(platform));
  await foundTown(after, 20);

  const { stderr } = await rollBack(platform, '0.6.0');
  assert.match(stderr, /the rollback drops the links between the alerts of each incident/);
  await subscriber.receives(20);
  const acknowledged = [before.network, after.network, coldStore, formula].flatMap((each) => each.acknowledged);
  await assertReadingsStoredOnce(platform, fleet, acknowledged);
  await platform.start('jobs', release);
  for (const town of [before, after]) await town.assertIntact();
  await after.assertPendingAreDelivered();
  await runReleasedCommand(platform, ['audit', 'verify']);
  await formula.assertReleaseContinues();
  await coldStore.assertAlertIsActive();
  await assertHistoryIsComplete(platform.stores, [subscriber]);
});
