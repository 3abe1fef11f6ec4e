import { setTimeout as delay } from 'node:timers/promises';
import type { DemoRemoval } from '../../../contracts/api/demo.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { loadDemoInstallation } from '../../../control/system/demo/demo-manifest.ts';
import { installDemo } from '../../../control/system/demo/install-demo.ts';
import { previewDemoRemoval, removeDemo } from '../../../control/system/demo/remove-demo.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { parseManifest } from '../../fleet/manifests/register-fleet.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printConfirmation, type OutputOptions, printNotice, printResult } from '../../output/print.ts';
import { readRulesToApply } from '../../rules-file.ts';
import { requireRedisUrl } from '../../stores/find-stores.ts';
import { applyRegistryChange, withRedis, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export async function runInstallDemo(manifestPath: string, rulesPath: string, options: OutputOptions): Promise<void> {
  const manifest = { devices: parseManifest(readTextFile(manifestPath)), rules: readRulesToApply(rulesPath) };
  await applyRegistryChange((stores) => installDemo(stores, localOperator(), manifest));
  printConfirmation(options, { devices: manifest.devices.map(({ id }) => id) }, 'The demo is installed.');
}

export interface RemoveDemoOptions extends OutputOptions {
  readonly dryRun: boolean;
  readonly yes: boolean;
}

const REMOVAL_TIMEOUT_MS = 300_000;
const POLL_MS = 250;
const KEPT_BECAUSE = { edited: 'it was edited', 'in-use': 'one of your rules uses it' } as const;

export async function runRemoveDemo(options: RemoveDemoOptions): Promise<void> {
  await withCommandStores(async ({ database }) => {
    const preview = unwrapOutcome(await previewDemoRemoval({ database }, localOperator()));
    if (preview.state === 'removed') return printConfirmation(options, preview, 'The demo has already been removed.');
    if (options.dryRun) return printResult(options, preview, describe(preview));
    if (options.json !== true || !options.yes) for (const line of describe(preview)) printNotice(line);
    if (!options.yes && preview.state === 'installed') await confirmOrThrow('Remove the demo?', 'nothing was deleted');
    const removal = await withRedis(await requireRedisUrl(), (redis) =>
      removeDemo({ database, redis }, localOperator()),
    );
    const removed = { ...unwrapOutcome(removal), state: 'removed' };
    await waitForRemoval({ database });
    printConfirmation(
      options,
      removed,
      'The demo has been removed. Next, add your own devices and rules: see docs/get-started.md.',
    );
  });
}

function describe({ devices, rules, sites, alerts, kept }: DemoRemoval): readonly string[] {
  const range =
    devices.length === 0 ? '' : ` (${devices[0] ?? ''} to ${devices.at(-1) ?? ''}), with all their readings`;
  const keptLines = [
    ...kept.rules.map(
      ({ rule, reason }) => `  rule ${rule}: ${KEPT_BECAUSE[reason]}. Check that it covers your own devices`,
    ),
    ...(kept.alerts === 0 ? [] : [`  alerts that other devices also triggered: ${kept.alerts}`]),
  ];
  return [
    'To be deleted:',
    `  simulated devices: ${devices.length}${range}`,
    `  rules: ${rules.join(', ') || 'none'}`,
    ...(sites === undefined ? [] : [`  sites: ${sites.join(', ')}`]),
    `  alerts: ${alerts}`,
    ...(keptLines.length === 0 ? [] : ['To be kept:', ...keptLines]),
  ];
}

async function waitForRemoval({ database }: DatabaseStore): Promise<void> {
  const deadlineMs = performance.now() + REMOVAL_TIMEOUT_MS;
  while ((await loadDemoInstallation(database))?.state === 'removing') {
    if (performance.now() > deadlineMs) {
      throw new CommandFailure(
        'the demo is stopped, but its data is not deleted yet. A worker does that in the background: check with "telltale doctor" that one is running, or repeat this command to keep waiting',
      );
    }
    await delay(POLL_MS);
  }
}
