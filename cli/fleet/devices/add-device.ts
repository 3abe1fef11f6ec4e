import { rmSync } from 'node:fs';
import { newDeviceSchema } from '../../../contracts/operations/device.ts';
import { addDevice as addNew, reregisterDevice } from '../../../control/fleet/devices/add-device.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { printNotice, printResult, type OutputOptions, printWarnings } from '../../output/print.ts';
import { applyRegistryChange, ProjectionFailure } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { readOrGeneratePublicKey, type KeyFileOptions } from './key-file.ts';
import { parsePosition, type PositionOptions } from './position-option.ts';

interface AddDeviceOptions extends PositionOptions, KeyFileOptions, OutputOptions {
  readonly keyId: string;
  readonly mobile: boolean;
  readonly name?: string;
  readonly site?: string;
  readonly owner?: string;
  readonly status?: string;
  readonly tag?: readonly string[];
}

export const DEVICE_OPTION_NAMES = { device: '', tags: '--tag' };

/** Registers a device and prints only its API key on stdout. The key cannot be retrieved again. */
export async function addDevice(deviceId: string, options: AddDeviceOptions): Promise<void> {
  const { mobile, name, site, owner, status, tag: tags, keyId, newKey } = options;
  const attributes = {
    class: mobile ? 'mobile' : undefined,
    name,
    site,
    owner,
    status,
    tags,
    ...parsePosition(options),
  };
  const device = unwrapOutcome(parseInput(newDeviceSchema, { device: deviceId, ...attributes }), DEVICE_OPTION_NAMES);
  const publicKey = Buffer.from(await readOrGeneratePublicKey(options)).toString('base64url');
  const withKey = { ...device, keys: [{ key_id: keyId, public_key: publicKey }] };
  try {
    await applyRegistryChange(
      async (stores) => {
        const added = await addNew(stores, localOperator(), withKey);
        const isKnown = !added.ok && added.error.code === 'device-exists';
        return isKnown ? await reregisterDevice(stores, localOperator(), withKey) : added;
      },
      ({ api_key: apiKey, changed, warnings }) => {
        const created = { device: deviceId, key_id: keyId, api_key: apiKey, key_file: newKey ?? null };
        printResult(options, changed === null ? created : { ...created, changed }, [apiKey]);
        if (changed !== null && options.json !== true) printNotice(describeChanges(deviceId, changed));
        printWarnings(warnings);
      },
    );
  } catch (error) {
    // Remove the unregistered key file, or it would block a retry.
    if (newKey !== undefined && !(error instanceof ProjectionFailure)) rmSync(newKey, { force: true });
    throw error;
  }
}

function describeChanges(deviceId: string, changed: readonly string[]): string {
  const what = changed.length === 0 ? 'attributes unchanged' : `changed: ${changed.join(', ')}`;
  return `${deviceId} already exists: ${what}; added an API key`;
}
