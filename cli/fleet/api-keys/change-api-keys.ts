import * as control from '../../../control/fleet/credentials/change-api-keys.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { applyChange } from '../../stores/with-stores.ts';

/** The new API key alone is on standard output: it is shown only here. */
export async function rotateApiKey(
  deviceId: string,
  options: OutputOptions & { readonly overlap: string },
): Promise<void> {
  const overlapS = parseDuration(options.overlap) / 1000;
  await applyChange(
    (stores) => control.rotateApiKey(stores, localOperator(), deviceId, { overlap_s: overlapS }),
    (made) => tellResult(options, made, [made.api_key]),
  );
}

export async function revokeApiKey(id: string, options: OutputOptions): Promise<void> {
  await applyChange((stores) => control.revokeApiKey(stores, localOperator(), id));
  tellDone(options, { api_key_id: id, revoked: true }, `the API key ${id} is revoked`);
}
