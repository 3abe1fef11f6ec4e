import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { DATA_PLANE_SERVICES } from '../../contracts/services.ts';
import { loadPackingEnabled } from '../../control/system/chunks/chunk-setting.ts';
import { findOutdatedReader } from '../../platform/redis/outdated-readers.ts';
import { readLedger, type AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { buildRelease, findCommit } from '../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE, type Release } from '../../testbed/releases/releases.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { migrateWith, replaceWorker, restartWith, startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { runTelltale } from '../support/command-line.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { THIS_BUILD } from '../support/process.ts';
import { assertNoReplyLost, type SimulatedFleet } from '../support/simulated-fleet.ts';
import { openExpected } from '../support/stored-as-expected.ts';

const CONTROL_PLANE = ['api', 'notifier'] as const;

async function needs(release: Release): Promise<{ readonly skip: string | false }> {
  return {
    skip: (await findCommit(release)) === undefined && `release ${release} is missing: fetch the whole history`,
  };
}

/** Follows the documented order, and waits for traffic through each combination of versions. */
async function switchDataPlane(
  platform: TestPlatform,
  tree: string,
  subscriber: Subscriber,
  whileWorkersAreMixed = () => platform.accepts(100),
): Promise<void> {
  // `npm start` and Docker Compose also migrate after a rollback, with the old release.
  await migrateWith(platform, tree);
  await platform.accepts(100);
  await replaceWorker(platform, tree, whileWorkersAreMixed);
  await subscriber.receives(20);
  await restartWith(platform, tree, 'ingest');
  await platform.accepts(100);
  await restartWith(platform, tree, 'broadcaster');
  await subscriber.receives(20);
}

/** Stops everything while readings wait in the log, then migrates and starts this build. */
async function upgradeStopped(platform: TestPlatform, others: readonly ('api' | 'notifier')[] = []): Promise<void> {
  await platform.stop('worker');
  await platform.accepts(20);
  await Promise.all([...others, 'ingest' as const, 'broadcaster' as const].map((service) => platform.stop(service)));
  await migrateWith(platform, THIS_BUILD);
  await Promise.all([...DATA_PLANE_SERVICES, ...others].map((service) => platform.start(service, THIS_BUILD)));
}

async function assertReadingsStoredOnce(
  platform: TestPlatform,
  fleet: SimulatedFleet,
  others: readonly AcknowledgedReading[] = [],
): Promise<void> {
  const { summary, exitCode, lines } = await fleet.drain();
  assert.deepEqual([exitCode, summary.rejected], [0, 0], lines.join('\n'));
  assertNoStack('firmware-sim', lines);
  assertNoReplyLost(summary.packs_already_delivered, summary.sent_again);
  await using expected = await openExpected(platform.stores.databaseUrl);
  await expected.add(readLedger(fleet.ledgerPath));
  await expected.add(others);
  await expected.assertStored(summary.accepted + others.length);
}

/** Runs the command line of the platform's release, and returns its output. */
async function runReleasedCommand(platform: TestPlatform, args: readonly string[]): Promise<string> {
  const run = await runTelltale(args, platform.settingsOf('api'), { program: `${platform.tree}/cli/main.js` });
  assert.equal(run.code, 0, run.stderr);
  return run.stdout;
}

async function describePacking({ stores }: TestPlatform): Promise<object> {
  await using database = openDatabase(stores.databaseUrl);
  const waitsFor = await withRedis(stores.redisUrl, findOutdatedReader);
  return { isEnabled: await loadPackingEnabled({ database }), waitsFor };
}

/** Starts the API and the notifier of the platform's release, and signs in. */
async function startControlPlane(platform: TestPlatform): Promise<ApiClient> {
  await Promise.all(CONTROL_PLANE.map((service) => platform.start(service)));
  return await new ApiClient(platform.consoleUrl).signInByLink(
    await runReleasedCommand(platform, ['accounts', 'link']),
  );
}

const SETTINGS = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
const ingestPortOf = (platform: TestPlatform): number => Number(new URL(platform.ingestUrl).port);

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

test(
  `${PREVIOUS_RELEASE}: a rolling upgrade under load and its rollback lose and duplicate nothing`,
  await needs(PREVIOUS_RELEASE),
  async () => {
    const release = await buildRelease(PREVIOUS_RELEASE);
    await using platform = await startPlatform(SETTINGS, release);
    using released = await Subscriber.connect(release, platform.alertsUrl);
    using current = await Subscriber.connect(THIS_BUILD, platform.alertsUrl);
    const admin = await startControlPlane(platform);
    const foundTown = async (town: Town, longitude: number): Promise<void> => {
      await town.create(longitude);
      await town.createExtended();
      await town.createRelay();
      await town.raiseEarthquake();
    };
    await using before = new Town('before', admin, ingestPortOf(platform));
    await foundTown(before, 10);
    await using fleet = await startLoad(platform);

    // The released API writes to the migrated tables, while workers and notifiers of both versions run.
    await using during = new Town('during', admin, ingestPortOf(platform));
    await switchDataPlane(platform, THIS_BUILD, released, async () => {
      await using _releasedNotifier = platform.service('notifier');
      await platform.start('notifier', THIS_BUILD);
      await foundTown(during, 20);
    });
    // Both versions read packed days, so packing continues.
    assert.deepEqual(await describePacking(platform), { isEnabled: true, waitsFor: undefined });
    await restartWith(platform, THIS_BUILD, 'api');
    for (const town of [before, during]) {
      await town.assertIntact();
      await town.assertPendingAreDelivered();
    }
    await using after = new Town('after', admin, ingestPortOf(platform));
    await foundTown(after, 30);
    const active = (await released.client.active()).alerts.filter(({ rule_kind: kind }) => kind === 'quorum');
    assert.deepEqual(active.map(({ rule }) => rule).sort(), ['after', 'before', 'during']);

    await switchDataPlane(platform, release, released);
    const towns = [before, during, after];
    await after.network.send('after-rollback', [1]);
    await assertReadingsStoredOnce(
      platform,
      fleet,
      towns.flatMap(({ network }) => network.acknowledged),
    );
    await Promise.all(CONTROL_PLANE.map((service) => restartWith(platform, release, service)));
    await platform.start('jobs', release);
    for (const town of towns) await town.assertIntact();
    await after.assertPendingAreDelivered();
    await runReleasedCommand(platform, ['audit', 'verify']);
    await assertHistoryIsComplete(platform.stores, [released, current]);
  },
);
