import * as control from '../../../control/fleet/credentials/change-api-keys.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange } from '../../stores/with-stores.ts';

/** Prints only the new API key on stdout. The key cannot be retrieved again. */
export async function rotateApiKey(
  deviceId: string,
  options: OutputOptions & { readonly overlap: string },
): Promise<void> {
  const overlapS = parseDurationMs(options.overlap) / 1000;
  await applyRegistryChange(
    (stores) => control.rotateApiKey(stores, localOperator(), deviceId, { overlap_s: overlapS }),
    (created) => printResult(options, created, [created.api_key]),
  );
}

export async function revokeApiKey(id: string, options: OutputOptions): Promise<void> {
  await applyRegistryChange((stores) => control.revokeApiKey(stores, localOperator(), id));
  printConfirmation(options, { api_key_id: id, revoked: true }, `the API key ${id} is revoked`);
}
