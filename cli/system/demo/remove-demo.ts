import { setTimeout as delay } from 'node:timers/promises';
import type { DemoRemoval } from '../../../contracts/api/demo.ts';
import { loadDemoRecord } from '../../../control/system/demo/demo-manifest.ts';
import { previewDemoRemoval, removeDemo } from '../../../control/system/demo/remove-demo.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirm } from '../../options/confirm.ts';
import { tellAside, tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { findRedis } from '../../stores/find-stores.ts';
import { withRedis, withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

export interface RemoveOptions extends OutputOptions {
  readonly dryRun: boolean;
  readonly yes: boolean;
}

const REMOVAL_TIMEOUT_MS = 300_000;
const POLL_MS = 250;
const KEPT_BECAUSE = { edited: 'it was edited', 'in-use': 'one of your rules uses it' } as const;

export async function runRemoveDemo(options: RemoveOptions): Promise<void> {
  await withStores(async ({ database }) => {
    const preview = takeOutcome(await previewDemoRemoval({ database }, localOperator()));
    if (preview.state === 'removed') return tellDone(options, preview, 'The demo has already been removed.');
    if (options.dryRun) return tellResult(options, preview, describe(preview));
    if (options.json !== true || !options.yes) for (const line of describe(preview)) tellAside(line);
    if (!options.yes && preview.state === 'installed') await confirm('Remove the demo?', 'nothing was deleted');
    const removal = await withRedis(await findRedis(), (redis) => removeDemo({ database, redis }, localOperator()));
    const removed = { ...takeOutcome(removal), state: 'removed' };
    await untilRemoved({ database });
    tellDone(options, removed, 'The demo has been removed. Next, add your own devices and rules: see docs/demo.md.');
  });
}

function describe({ devices, rules, alerts, kept }: DemoRemoval): readonly string[] {
  const range =
    devices.length === 0 ? '' : ` (${devices[0] ?? ''} to ${devices.at(-1) ?? ''}), with all their readings`;
  const keptLines = [
    ...kept.rules.map(
      ({ rule, reason }) => `  rule ${rule}: ${KEPT_BECAUSE[reason]}. Check that it covers your own devices`,
    ),
    ...(kept.alerts === 0 ? [] : [`  alerts with votes from other devices: ${kept.alerts}`]),
  ];
  return [
    'To be deleted:',
    `  simulated devices: ${devices.length}${range}`,
    `  rules: ${rules.join(', ') || 'none'}`,
    `  alerts: ${alerts}`,
    ...(keptLines.length === 0 ? [] : ['To be kept:', ...keptLines]),
  ];
}

async function untilRemoved({ database }: DatabaseStore): Promise<void> {
  const deadlineMs = performance.now() + REMOVAL_TIMEOUT_MS;
  while ((await loadDemoRecord(database))?.state === 'removing') {
    if (performance.now() > deadlineMs) {
      throw new CommandFailure(
        'the demo is stopped, but its data is not deleted yet. A worker does that in the background: check with "telltale doctor" that one is running, or repeat this command to keep waiting',
      );
    }
    await delay(POLL_MS);
  }
}
