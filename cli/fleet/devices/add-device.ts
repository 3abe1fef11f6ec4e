import { rmSync } from 'node:fs';
import { newDeviceSchema } from '../../../contracts/operations/device.ts';
import { addDevice as addNew, reregisterDevice } from '../../../control/fleet/devices/add-device.ts';
import { parseInput } from '../../../control/outcome.ts';
import { localOperator } from '../../operator.ts';
import { tellAside, tellResult, type OutputOptions } from '../../output/tell.ts';
import { applyChange, WrittenFailure } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';
import { readKeyOption, type KeyFileOptions } from './key-file.ts';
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

export const DEVICE_OPTIONS = { device: '', tags: '--tag' };

/** The API key alone is on standard output: it is shown only here. */
export async function addDevice(deviceId: string, options: AddDeviceOptions): Promise<void> {
  const { mobile, name, site, owner, status, tag: tags, keyId, newKey } = options;
  const described = {
    class: mobile ? 'mobile' : undefined,
    name,
    site,
    owner,
    status,
    tags,
    ...parsePosition(options),
  };
  const device = takeOutcome(parseInput(newDeviceSchema, { device: deviceId, ...described }), DEVICE_OPTIONS);
  const publicKey = Buffer.from(readKeyOption(options)).toString('base64url');
  const withKey = { ...device, keys: [{ key_id: keyId, public_key: publicKey }] };
  try {
    await applyChange(
      async (stores) => {
        const added = await addNew(stores, localOperator(), withKey);
        const isKnown = !added.ok && added.error.code === 'device-exists';
        return isKnown ? await reregisterDevice(stores, localOperator(), withKey) : added;
      },
      ({ api_key: apiKey, changed }) => {
        const made = { device: deviceId, key_id: keyId, api_key: apiKey, key_file: newKey ?? null };
        tellResult(options, changed === null ? made : { ...made, changed }, [apiKey]);
        if (changed !== null && options.json !== true) tellAside(describeChanges(deviceId, changed));
      },
    );
  } catch (error) {
    // A key that nobody knows would be in the way of the next attempt.
    if (newKey !== undefined && !(error instanceof WrittenFailure)) rmSync(newKey, { force: true });
    throw error;
  }
}

function describeChanges(deviceId: string, changed: readonly string[]): string {
  const what = changed.length === 0 ? 'it is described as before' : `changed: ${changed.join(', ')}`;
  return `${deviceId} was known: ${what}; it has one more API key`;
}
