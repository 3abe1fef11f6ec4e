import type { NewDevice } from '../../../contracts/operations/device.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { generateApiKey } from '../credentials/write-api-keys.ts';
import { parsePublicKeyText, type DeviceKeyRegistration } from '../credentials/write-keys.ts';
import { DEVICE_TOKEN_TTL_S, insertDeviceToken, type DeviceEnrolmentToken } from '../enrolment/replace-hardware.ts';
import { writeDeviceRegistrations, type DeviceRegistration, type ExpectedExistence } from './register-devices.ts';
import { changeRegistryAndWarn, type Warned, warningsOf } from '../../alerting/rules/unwatched-values.ts';

interface AddedDevice extends Warned {
  readonly device: string;
  /** Plaintext API key; never stored. */
  readonly api_key: string;
  /** Names of the changed fields of an existing device, such as `site`; null for a new device. */
  readonly changed: readonly string[] | null;
}

export async function addDevice(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<RegistryWriteResult<AddedDevice>>> {
  return await register(stores, actor, device, 'new');
}

/** Updates the given fields of an existing device, adds the given keys and generates an additional API key. */
export async function reregisterDevice(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<RegistryWriteResult<AddedDevice>>> {
  return await register(stores, actor, device, 'known');
}

async function register(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
  expected: ExpectedExistence,
): Promise<Outcome<RegistryWriteResult<AddedDevice>>> {
  const keys = parseKeys(device);
  if (!keys.ok) return keys;
  const apiKey = generateApiKey();
  const registration = { ...describe(device), keys: keys.value, apiKeys: [apiKey.registration] };
  const options = { needs: 'operator', revokesAccess: true, devices: [device.device], site: device.site } as const;
  const written = await changeRegistryAndWarn(stores, actor, options, (client, version) =>
    writeDeviceRegistrations(client, actor, [registration], version, expected),
  );
  if (!written.ok) return written;
  const { result, registryVersion } = written.value;
  const changed = expected === 'new' ? null : result.changed.flatMap(({ members }) => members);
  const added = { device: device.device, api_key: apiKey.text, changed };
  return successResult({ registryVersion, result: { ...added, ...warningsOf(result) } });
}

function parseKeys({ device, keys }: NewDevice): Outcome<readonly DeviceKeyRegistration[]> {
  const parsed: DeviceKeyRegistration[] = [];
  for (const { key_id, public_key } of keys) {
    const key = parsePublicKeyText(device, key_id, public_key);
    if (!key.ok) return key;
    parsed.push(key.value);
  }
  return successResult(parsed);
}

function describe(device: NewDevice): Omit<DeviceRegistration, 'keys' | 'apiKeys'> {
  const { device: id, keys: _keys, lat, lon, alt_m: altM, ...description } = device;
  return { id, ...description, position: lat === undefined || lon === undefined ? null : { lat, lon, altM } };
}

/** Registers a device without keys and returns an enrolment token that only this device can use. */
export async function addPendingDevice(
  stores: DatabaseStore,
  actor: Actor,
  { device: id, keys: _none, lat, lon, alt_m: altM, ...description }: NewDevice,
): Promise<Outcome<RegistryWriteResult<Warned<DeviceEnrolmentToken>>>> {
  const position = lat === undefined || lon === undefined ? null : { lat, lon, altM };
  const options = { needs: 'operator', devices: [], site: description.site } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, registryVersion) => {
    const registration = { id, ...description, position, keys: [], apiKeys: [] };
    const registered = await writeDeviceRegistrations(client, actor, [registration], registryVersion, 'new');
    if (!registered.ok) return registered;
    const { result, audit } = await insertDeviceToken(client, id, DEVICE_TOKEN_TTL_S, registryVersion);
    return successResult({ result, audit: [...registered.value.audit, ...audit] });
  });
}
