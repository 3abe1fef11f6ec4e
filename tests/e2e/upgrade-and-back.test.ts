import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ColdStore } from '../support/compat/cold-store.ts';
import { FormulaAlert } from '../support/compat/formula-alert.ts';
import { startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { startPlatform } from '../support/platform.ts';
import {
  assertReadingsStoredOnce,
  CONTROL_PLANE,
  ingestPortOf,
  needs,
  rollBack,
  runReleasedCommand,
  SETTINGS,
  startControlPlane,
  upgradeStopped,
} from '../support/compat/upgrade-checks.ts';

test('0.6.0: its data opens, and it continues with all data after a rollback', await needs('0.6.0'), async () => {
  const release = await buildRelease('0.6.0');
  await using platform = await startPlatform(SETTINGS, release);
  using subscriber = await Subscriber.connect(release, platform);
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
