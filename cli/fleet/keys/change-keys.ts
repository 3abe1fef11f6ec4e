import { rmSync } from 'node:fs';
import * as control from '../../../control/fleet/credentials/change-keys.ts';
import type { RegistryWriteResult } from '../../../control/change-registry.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { readOrGeneratePublicKey, type KeyFileOptions } from '../devices/key-file.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange, ProjectionFailure } from '../../stores/with-stores.ts';

interface NewKeyOptions extends KeyFileOptions, OutputOptions {
  readonly keyId: string;
}

export async function addKey(deviceId: string, options: NewKeyOptions): Promise<void> {
  await withNewKey(options, (stores, key) => control.addKey(stores, localOperator(), deviceId, key));
  printConfirmation(options, { device: deviceId, key_id: options.keyId }, `added the key ${deviceId}/${options.keyId}`);
}

export async function rotateKey(
  deviceId: string,
  options: NewKeyOptions & { readonly overlap: string },
): Promise<void> {
  const overlapS = parseDurationMs(options.overlap) / 1000;
  await withNewKey(options, (stores, key) =>
    control.rotateKey(stores, localOperator(), deviceId, { ...key, overlap_s: overlapS }),
  );
  printConfirmation(
    options,
    { device: deviceId, key_id: options.keyId, others_end_in_s: overlapS },
    `added the key ${deviceId}/${options.keyId}; the other keys expire in ${options.overlap}`,
  );
}

export async function revokeKey(deviceId: string, keyId: string, options: OutputOptions): Promise<void> {
  await applyRegistryChange((stores) => control.revokeKey(stores, localOperator(), deviceId, keyId));
  printConfirmation(
    options,
    { device: deviceId, key_id: keyId, revoked: true },
    `the key ${deviceId}/${keyId} is revoked`,
  );
}

/** Registers the key from the options. If registration fails, deletes a key file that was generated for it. */
async function withNewKey<T>(
  options: NewKeyOptions,
  write: (
    stores: DatabaseStore,
    key: { readonly key_id: string; readonly public_key: string },
  ) => Promise<Outcome<RegistryWriteResult<T>>>,
): Promise<void> {
  const key = {
    key_id: options.keyId,
    public_key: Buffer.from(await readOrGeneratePublicKey(options)).toString('base64url'),
  };
  try {
    await applyRegistryChange((stores) => write(stores, key));
  } catch (error) {
    if (options.newKey !== undefined && !(error instanceof ProjectionFailure)) rmSync(options.newKey, { force: true });
    throw error;
  }
}
