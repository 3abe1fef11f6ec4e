import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLedger, type AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { assertHistoryIsComplete, Subscriber } from '../support/compat/alert-history.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import type { Release } from '../support/compat/fixtures.ts';
import { migrateWith, replaceWorker, restartWith, startLoad } from '../support/compat/rolling-upgrade.ts';
import { Town } from '../support/compat/town.ts';
import { runTelltale } from '../support/command-line.ts';
import { ShippedRulesTown } from '../support/compat/shipped-rules-town.ts';
import { buildCommit, hasCommit } from '../support/earlier-build.ts';
import { eventually } from '../support/eventually.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { THIS_BUILD } from '../support/process.ts';
import { assertNoReplyLost, type SimulatedFleet } from '../support/simulated-fleet.ts';
import { openExpected } from '../support/stored-as-expected.ts';

const CONTROL_PLANE = ['api', 'notifier'] as const;

async function needs(release: Release): Promise<{ readonly skip: string | false }> {
  return { skip: (await hasCommit(release)) ? false : `commit ${release} is missing: fetch the whole history` };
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

/** Runs `telltale chunks` of this build. */
const runChunks = (platform: TestPlatform, ...args: readonly string[]) =>
  runTelltale(['chunks', ...args], { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.redisUrl });

async function loadChunkStatus(platform: TestPlatform): Promise<{ enabled: boolean; hasChunks: boolean }> {
  const { stdout } = await runChunks(platform, 'status', '--json');
  const status = JSON.parse(stdout) as { enabled: boolean; estimated_readings: number };
  return { enabled: status.enabled, hasChunks: status.estimated_readings > 0 };
}

const [first, second] = [await needs('3046215'), await needs('38b2dba')];

test('3046215: an upgrade under load and its rollback lose and duplicate nothing', first, async () => {
  await using release = await buildCommit('3046215');
  await using platform = await startPlatform({}, release.tree);
  using released = await Subscriber.connect(release.tree, platform.alertsUrl);
  using current = await Subscriber.connect(THIS_BUILD, platform.alertsUrl);
  await using fleet = await startLoad(platform);
  await released.receives(20);

  for (const tree of [THIS_BUILD, release.tree]) await switchDataPlane(platform, tree, released);

  await assertReadingsStoredOnce(platform, fleet);
  await assertHistoryIsComplete(platform.stores, [released, current]);
});

test(
  '38b2dba: earthquakes, accounts and pending deliveries survive an upgrade under load and its rollback',
  second,
  async () => {
    await using release = await buildCommit('38b2dba');
    await using platform = await startPlatform({ TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' }, release.tree);
    const { databaseUrl } = platform.stores;
    const ingestPort = Number(new URL(platform.ingestUrl).port);
    using released = await Subscriber.connect(release.tree, platform.alertsUrl);
    using current = await Subscriber.connect(THIS_BUILD, platform.alertsUrl);
    for (const service of CONTROL_PLANE) await platform.start(service);
    const admin = await new ApiClient(platform.consoleUrl).signInByLink(
      await runReleasedCommand(platform, ['accounts', 'link']),
    );
    await using before = new Town('before', admin, ingestPort);
    await before.create(10);
    await before.raiseEarthquake();
    await using fleet = await startLoad(platform);

    // The released API writes to the migrated tables, while workers and notifiers of both versions run.
    await using during = new Town('during', admin, ingestPort);
    const shipped = new ShippedRulesTown(platform, admin);
    await switchDataPlane(platform, THIS_BUILD, released, async () => {
      await using _releasedNotifier = platform.service('notifier');
      await platform.start('notifier', THIS_BUILD);
      await during.create(20);
      await during.raiseEarthquake();
      await shipped.applyRules();
      await shipped.changeRule('Edited while mixed');
      await shipped.assertWarns(released, 'Edited while mixed');
      await shipped.assertRuleIsWhole('Edited while mixed');
      assert.match((await runChunks(platform, 'enable')).stderr, /cannot read chunks: api at \S+, worker at /);
    });
    await restartWith(platform, THIS_BUILD, 'api');
    assert.deepEqual(await loadChunkStatus(platform), { enabled: false, hasChunks: false });
    assert.equal((await runChunks(platform, 'enable')).code, 0);
    for (const town of [before, during]) {
      await town.assertIntact();
      await town.assertPendingAreDelivered();
    }
    await using after = new Town('after', admin, ingestPort);
    await after.create(30);
    await after.raiseEarthquake();
    const active = (await released.client.active()).alerts.filter(({ rule_kind: kind }) => kind === 'quorum');
    assert.deepEqual(
      active
        .map(({ rule }) => rule)
        .filter((rule) => rule !== 'shipped')
        .sort(),
      ['after', 'before', 'during'],
    );

    await eventually(async () => assert.deepEqual(await loadChunkStatus(platform), { enabled: true, hasChunks: true }));
    for (const args of [['disable'], ['expand', '--yes']]) assert.equal((await runChunks(platform, ...args)).code, 0);
    await switchDataPlane(platform, release.tree, released);
    assert.deepEqual(await loadChunkStatus(platform), { enabled: false, hasChunks: false });
    const towns = [before, during, after];
    await shipped.assertWarns(released, 'Edited while mixed');
    await after.network.send('after-rollback', [1]);
    await assertReadingsStoredOnce(
      platform,
      fleet,
      [...towns.map(({ network }) => network), ...shipped.networks].flatMap(({ acknowledged }) => acknowledged),
    );
    for (const service of CONTROL_PLANE) await restartWith(platform, release.tree, service);
    await platform.start('jobs', release.tree);
    for (const town of towns) await town.assertIntact();
    await after.assertPendingAreDelivered(databaseUrl);
    await shipped.changeRule('Edited after the rollback');
    await shipped.assertRuleIsWhole('Edited after the rollback');
    await runReleasedCommand(platform, ['audit', 'verify']);
    await assertHistoryIsComplete(platform.stores, [released, current]);
  },
);
