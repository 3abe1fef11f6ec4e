import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRelease } from '../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE } from '../../testbed/releases/releases.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ColdStore } from '../support/compat/cold-store.ts';
import { FormulaAlert } from '../support/compat/formula-alert.ts';
import { migrateWith, replaceWorker, restartWith, startLoad } from '../support/compat/rolling-upgrade.ts';
import { Shop } from '../support/compat/shop.ts';
import { Town } from '../support/compat/town.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { THIS_BUILD } from '../support/process.ts';
import {
  assertReadingsStoredOnce,
  describePacking,
  ingestPortOf,
  needs,
  rollBack,
  runReleasedCommand,
  SETTINGS,
  startControlPlane,
} from '../support/compat/upgrade-checks.ts';

/** Follows the documented order, and waits for traffic through each combination of versions. */
async function upgradeDataPlane(
  platform: TestPlatform,
  subscriber: Subscriber,
  whileWorkersAreMixed: () => Promise<void>,
): Promise<void> {
  await migrateWith(platform, THIS_BUILD);
  await platform.accepts(100);
  await replaceWorker(platform, THIS_BUILD, whileWorkersAreMixed);
  await subscriber.receives(20);
  await restartWith(platform, THIS_BUILD, 'ingest');
  await platform.accepts(100);
  await restartWith(platform, THIS_BUILD, 'broadcaster');
  await subscriber.receives(20);
}

test(
  `${PREVIOUS_RELEASE}: a rolling upgrade under load, its rollback and a second upgrade lose and duplicate nothing`,
  await needs(PREVIOUS_RELEASE),
  async () => {
    const release = await buildRelease(PREVIOUS_RELEASE);
    await using platform = await startPlatform(SETTINGS, release);
    using released = await Subscriber.connect(release, platform);
    using current = await Subscriber.connect(THIS_BUILD, platform);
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
    const oldShop = new Shop('old-shop', admin, ingestPortOf(platform));
    await oldShop.create();
    await using fleet = await startLoad(platform);

    // The released API writes to the migrated tables, while workers and notifiers of both versions run.
    await using during = new Town('during', admin, ingestPortOf(platform));
    const newShop = new Shop('new-shop', admin, ingestPortOf(platform));
    await upgradeDataPlane(platform, released, async () => {
      await using _releasedNotifier = platform.service('notifier');
      await platform.start('notifier', THIS_BUILD);
      await foundTown(during, 20);
      // The release understands sites, limits, voids and erasure, so the new API does not wait for it to stop.
      await restartWith(platform, THIS_BUILD, 'api');
      await newShop.create();
    });
    // Both versions read packed days and their dropped minutes, so both continue.
    assert.deepEqual(await describePacking(platform), { packsDays: true, dropsMinutes: true });
    await coldStore.warmWithoutRule();
    await coldStore.assertAlertIsActive();
    await coldStore.assertIncident();
    for (const town of [before, during]) {
      await town.assertIntact();
      await town.assertPendingAreDelivered();
    }
    const shops = [oldShop, newShop];
    for (const shop of shops) await shop.assertIntact();
    await using after = new Town('after', admin, ingestPortOf(platform));
    await foundTown(after, 30);
    const active = (await released.client.active()).alerts.filter(({ rule_kind: kind }) => kind === 'quorum');
    assert.deepEqual(active.map(({ rule }) => rule).sort(), ['after', 'before', 'during']);

    // The load keeps crossing its limit. Nothing else may be dropped.
    const { stderr } = await rollBack(platform, PREVIOUS_RELEASE);
    assert.match(stderr, /^(warning: the rollback drops the open outages and the values that keep crossing.*\n)?$/);
    await released.receives(20);
    const towns = [before, during, after];
    await after.network.send('after-rollback', [1]);
    // The release replaces the value that this version holds in the checkpoint.
    await coldStore.recoverWithoutRule();
    const acknowledged = [...towns.map(({ network }) => network), coldStore, formula, ...shops].flatMap(
      (each) => each.acknowledged,
    );
    await assertReadingsStoredOnce(platform, fleet, acknowledged);
    await platform.start('jobs', release);
    for (const each of [...towns, ...shops]) await each.assertIntact();
    await after.assertPendingAreDelivered();
    await runReleasedCommand(platform, ['audit', 'verify']);
    await formula.assertReleaseContinues();
    await coldStore.assertAlertIsActive();
    await assertHistoryIsComplete(platform.stores, [released, current]);

    // The second upgrade finds state that both versions have written.
    await migrateWith(platform, THIS_BUILD);
    await replaceWorker(platform, THIS_BUILD, () => coldStore.assertAlertIsActive());
    await restartWith(platform, THIS_BUILD, 'ingest');
    await restartWith(platform, THIS_BUILD, 'api');
    await coldStore.addFirstRule();
    await coldStore.assertAlertIsActive();
    await coldStore.endAlertByReading();
    await coldStore.assertIncident('recovered');
    await formula.resolve();
    await assertHistoryIsComplete(platform.stores, [released, current]);
    await coldStore.assertRecoveredHasNoAlert();
  },
);
