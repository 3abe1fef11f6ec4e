import { newErasureSchema, type ErasurePreview } from '../../../contracts/api/erasure.ts';
import { checkErasable, eraseDevice, previewErasure } from '../../../control/fleet/erasure/erase-device.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { waitForProjection, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

export interface EraseOptions extends OutputOptions {
  readonly reason: string;
  readonly yes?: boolean;
}

export async function runEraseDevice(device: string, options: EraseOptions): Promise<void> {
  const input = unwrapOutcome(parseInput(newErasureSchema, { reason: options.reason }));
  await withDatabaseAndOptionalRedis(async (stores, redisUrl) => {
    const preview = unwrapOutcome(await previewErasure(stores, localOperator(), device));
    // Nobody is asked to confirm what will be refused.
    if (options.yes !== true && checkErasable(device, preview) === undefined) {
      await confirmOrThrow(describeErasure(device, preview), 'nothing was erased');
    }
    const { result, registryVersion } = unwrapOutcome(await eraseDevice(stores, localOperator(), device, input));
    await waitForProjection(redisUrl, registryVersion);
    const message = `${device} is being erased: its id is free once "telltale devices list --retired" no longer lists it`;
    printConfirmation(options, result, message);
  });
}

function describeErasure(device: string, { alerts, rules, report_schedules: schedules }: ErasurePreview): string {
  return [
    `This deletes ${device} with all its readings and keys, and cannot be undone. It also deletes:`,
    `  its alerts: ${alerts}`,
    `  limits and rules for it alone: ${rules}`,
    `  report schedules for it alone: ${schedules}`,
    'The audit log and existing backups stay, and reports list the erasure with its reason.',
    `Erase ${device}?`,
  ].join('\n');
}
