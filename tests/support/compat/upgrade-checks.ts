import assert from 'node:assert/strict';
import { loadMinuteDroppingEnabled, loadPackingEnabled } from '../../../control/system/chunks/chunk-setting.ts';
import { readLedger, type AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { findCommit } from '../../../testbed/releases/build-release.ts';
import type { Release } from '../../../testbed/releases/releases.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { DATA_PLANE_SERVICES } from '../../../testbed/stack/data-plane.ts';
import { assertNoStack } from '../assert-nothing-unusual.ts';
import { ApiClient } from './api-client.ts';
import { runTelltale, type CommandRun } from '../command-line.ts';
import type { TestPlatform } from '../platform.ts';
import { THIS_BUILD } from '../process.ts';
import { assertNoReplyLost, type SimulatedFleet } from '../simulated-fleet.ts';
import { openExpected } from '../stored-as-expected.ts';
import { migrateWith, stopCleanly } from './rolling-upgrade.ts';

export const CONTROL_PLANE = ['api', 'notifier'] as const;

export async function needs(release: Release): Promise<{ readonly skip: string | false }> {
  return {
    skip: (await findCommit(release)) === undefined && `release ${release} is missing: fetch the whole history`,
  };
}

export async function assertReadingsStoredOnce(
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
export async function runReleasedCommand(platform: TestPlatform, args: readonly string[]): Promise<string> {
  const run = await runTelltale(args, platform.settingsOf('api'), { program: `${platform.tree}/cli/main.js` });
  assert.equal(run.code, 0, run.stderr);
  return run.stdout;
}

export async function describePacking({ stores }: TestPlatform): Promise<object> {
  await using database = openDatabase(stores.databaseUrl);
  return {
    packsDays: await loadPackingEnabled({ database }),
    dropsMinutes: await loadMinuteDroppingEnabled({ database }),
  };
}

/** Stops everything while readings wait in the log, then migrates and starts this build. */
export async function upgradeStopped(
  platform: TestPlatform,
  others: readonly ('api' | 'notifier')[] = [],
): Promise<void> {
  await platform.stop('worker');
  await platform.accepts(20);
  await Promise.all([...others, 'ingest' as const, 'broadcaster' as const].map((service) => platform.stop(service)));
  await migrateWith(platform, THIS_BUILD);
  await Promise.all([...DATA_PLANE_SERVICES, ...others].map((service) => platform.start(service, THIS_BUILD)));
}

/** Stops everything while readings wait in the log, undoes the migrations, and starts the platform's release. */
export async function rollBack(platform: TestPlatform, release: Release): Promise<CommandRun> {
  const services = [...DATA_PLANE_SERVICES, ...CONTROL_PLANE];
  await stopCleanly(platform, 'worker');
  await platform.accepts(20);
  await Promise.all(services.filter((name) => name !== 'worker').map((name) => stopCleanly(platform, name)));
  const run = await runTelltale(['migrate', '--to', release], platform.settingsOf('api'));
  assert.equal(run.code, 0, run.stderr);
  // `npm start` and Docker Compose also migrate after a rollback, with the old release.
  await migrateWith(platform, platform.tree);
  await Promise.all(services.map((service) => platform.start(service, platform.tree)));
  await platform.accepts(100);
  return run;
}

/** Starts the API and the notifier of the platform's release, and signs in. */
export async function startControlPlane(platform: TestPlatform): Promise<ApiClient> {
  await Promise.all(CONTROL_PLANE.map((service) => platform.start(service)));
  return await new ApiClient(platform.consoleUrl).signInByLink(
    await runReleasedCommand(platform, ['accounts', 'link']),
  );
}

export const SETTINGS = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
export const ingestPortOf = (platform: TestPlatform): number => Number(new URL(platform.ingestUrl).port);
