import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { parseManifest } from '../../cli/fleet/manifests/register-fleet.ts';
import { readRulesToApply } from '../../cli/rules-file.ts';
import { waitForProjection, withRedis } from '../../cli/stores/with-stores.ts';
import { unwrapOutcome } from '../../cli/unwrap-outcome.ts';
import { createLocalOperator, type Actor } from '../../control/actor.ts';
import { loadDemoInstallation } from '../../control/system/demo/demo-manifest.ts';
import { wantsDemoEarthquakes } from '../../control/system/demo/demo-stations.ts';
import { adoptDemo, installDemo, type DemoManifest } from '../../control/system/demo/install-demo.ts';
import type { DatabaseStore, Stores } from '../../control/stores.ts';
import { readTextFile } from '../../platform/files/read-text-file.ts';
import { withStartPool } from '../database/with-start-pool.ts';
import { projectFilePath } from '../settings/compiled.ts';
import { DEMO_FLEET_ARGS } from './demo-simulator.ts';
import type { StackConnections } from '../settings/environment.ts';
import type { LocalStack } from '../stack.ts';
import { deleteRule } from '../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../control/alerting/rules/visible-rules.ts';

/** `auto` runs the demo where it is installed, and installs it only in an empty installation. */
export type DemoMode = 'auto' | 'on' | 'off';

export type DemoPlan =
  | { readonly fleetFolder: string; readonly hasEarthquakes: boolean }
  | { readonly skippedBecause: string };

const ACTOR = createLocalOperator('start', 'localhost');

/** Decides whether the demo runs, and registers it if so. */
export async function prepareDemo(stack: LocalStack, stores: StackConnections, choice: DemoMode): Promise<DemoPlan> {
  const fleetFolder = join(stack.settings.TELLTALE_DEV_DIR, 'fleets', 'demo');
  const manifestPath = join(fleetFolder, 'manifest.json');
  // Only the wait is repeated: installing again would give a slow worker a new version to catch up with.
  const untilProjected = (version: string): Promise<void> =>
    stack.patiently('the worker to load the devices and rules', () => waitForProjection(stores.redisUrl, version));
  return await withStartPool(stores.databaseUrl, async (database) => {
    await withRedis(stores.redisUrl, (redis) => removeLegacyDemoRule({ database, redis }, ACTOR));
    const adopted = unwrapOutcome(await adoptDemo({ database }, ACTOR, readManifest(manifestPath)));
    await untilProjected(adopted.registryVersion);
    const skippedBecause = await findReasonToSkipDemo({ database }, choice);
    if (skippedBecause !== undefined) return { skippedBecause };

    await mkdir(fleetFolder, { recursive: true, mode: 0o700 });
    // The data folder's lock covers this fleet, and after a reboot the pid in its own may belong to any program.
    await rm(join(fleetFolder, 'sim.json.lock'), { force: true });
    const args = ['manifest', ...DEMO_FLEET_ARGS, '--fleet', fleetFolder, '--out', manifestPath];
    await stack.run('manifest', ['firmware-sim/main.js', ...args], stores);
    const installed = await installDemo({ database }, ACTOR, readManifest(manifestPath));
    // A problem with the demo must not keep real devices from being served.
    if (!installed.ok) return { skippedBecause: `it cannot be installed: ${installed.error.detail}` };
    await untilProjected(installed.value.registryVersion);
    return { fleetFolder, hasEarthquakes: await wantsDemoEarthquakes(database) };
  });
}

function readManifest(path: string): DemoManifest {
  return {
    devices: existsSync(path) ? parseManifest(readTextFile(path)) : [],
    rules: readRulesToApply(projectFilePath('deploy/demo/rules.json')),
  };
}

export async function findReasonToSkipDemo({ database }: DatabaseStore, choice: DemoMode): Promise<string | undefined> {
  if (choice === 'on') return undefined;
  const record = await loadDemoInstallation(database);
  if (record !== undefined && record.state !== 'installed') return 'it was removed; --demo installs it again';
  const hasFleet = record !== undefined && record.devices.length > 0;
  if (choice === 'off') return hasFleet ? '--no-sim; "telltale demo remove" deletes its devices' : '--no-sim';
  if (hasFleet || (await database.query('SELECT FROM devices LIMIT 1')).rowCount === 0) return undefined;
  return 'this installation has its own devices; --demo adds it anyway';
}

/** The demo rule of format version 1, which raises one alert per device. */
const LEGACY_RULE = { rule: 'strong-motion', headline: 'Strong ground motion', status: 'Exercise' } as const;

/** Deletes the legacy demo rule unless it was edited, so that a simulated earthquake raises a single alert. */
async function removeLegacyDemoRule(stores: Stores, actor: Actor): Promise<void> {
  const isUnedited = (await listRules(stores, actor)).some(
    ({ rule, definition }) =>
      rule === LEGACY_RULE.rule &&
      definition['headline'] === LEGACY_RULE.headline &&
      definition['status'] === LEGACY_RULE.status &&
      definition['limit'] === 0.3,
  );
  if (isUnedited) await deleteRule(stores, actor, LEGACY_RULE.rule);
}
