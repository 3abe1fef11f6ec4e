import { rmSync } from 'node:fs';
import * as control from '../../../control/fleet/credentials/change-keys.ts';
import type { RegistryWrite } from '../../../control/change-registry.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { readKeyOption, type KeyFileOptions } from '../devices/key-file.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellDone, type OutputOptions } from '../../output/tell.ts';
import { applyChange, WrittenFailure } from '../../stores/with-stores.ts';

interface NewKeyOptions extends KeyFileOptions, OutputOptions {
  readonly keyId: string;
}

export async function addKey(deviceId: string, options: NewKeyOptions): Promise<void> {
  await withNewKey(options, (stores, key) => control.addKey(stores, localOperator(), deviceId, key));
  tellDone(
    options,
    { device: deviceId, key_id: options.keyId },
    `${deviceId}/${options.keyId} is a key of ${deviceId}`,
  );
}

export async function rotateKey(
  deviceId: string,
  options: NewKeyOptions & { readonly overlap: string },
): Promise<void> {
  const overlapS = parseDuration(options.overlap) / 1000;
  await withNewKey(options, (stores, key) =>
    control.rotateKey(stores, localOperator(), deviceId, { ...key, overlap_s: overlapS }),
  );
  tellDone(
    options,
    { device: deviceId, key_id: options.keyId, others_end_in_s: overlapS },
    `${deviceId}/${options.keyId} is the key of ${deviceId}; its others end in ${options.overlap}`,
  );
}

export async function revokeKey(deviceId: string, keyId: string, options: OutputOptions): Promise<void> {
  await applyChange((stores) => control.revokeKey(stores, localOperator(), deviceId, keyId));
  tellDone(options, { device: deviceId, key_id: keyId, revoked: true }, `the key ${deviceId}/${keyId} is revoked`);
}

/** A key pair that was made for nothing is taken away again. */
async function withNewKey<T>(
  options: NewKeyOptions,
  write: (
    stores: DatabaseStore,
    key: { readonly key_id: string; readonly public_key: string },
  ) => Promise<Outcome<RegistryWrite<T>>>,
): Promise<void> {
  const key = { key_id: options.keyId, public_key: Buffer.from(readKeyOption(options)).toString('base64url') };
  try {
    await applyChange((stores) => write(stores, key));
  } catch (error) {
    if (options.newKey !== undefined && !(error instanceof WrittenFailure)) rmSync(options.newKey, { force: true });
    throw error;
  }
}
