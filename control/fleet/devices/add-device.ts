import type { NewDevice } from '../../../contracts/operations/device.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { generateApiKey } from '../credentials/api-key-registration.ts';
import { changeRegistry, type RegistryWrite } from '../../change-registry.ts';
import { parseKeyText, type DeviceKeyRegistration } from '../credentials/key-registration.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { writeDeviceRegistrations, type DeviceRegistration, type ExpectedExistence } from './register-devices.ts';

export interface AddedDevice {
  readonly device: string;
  /** Plaintext API key; never stored. */
  readonly api_key: string;
  /** Names of the changed fields of an existing device, such as `site`; null for a new device. */
  readonly changed: readonly string[] | null;
}

/** Registers a new device and generates its API key. */
export async function addDevice(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<RegistryWrite<AddedDevice>>> {
  return await register(stores, actor, device, 'new');
}

/** Updates the given fields of an existing device, adds the given keys and generates an additional API key. */
export async function reregisterDevice(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<RegistryWrite<AddedDevice>>> {
  return await register(stores, actor, device, 'known');
}

async function register(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
  expected: ExpectedExistence,
): Promise<Outcome<RegistryWrite<AddedDevice>>> {
  const keys = parseKeys(device);
  if (!keys.ok) return keys;
  const apiKey = generateApiKey();
  const registration = { ...describe(device), keys: keys.value, apiKeys: [apiKey.registration] };
  const written = await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, (client, version) =>
    writeDeviceRegistrations(client, actor, [registration], version, expected),
  );
  if (!written.ok) return written;
  const { result, registryVersion } = written.value;
  const changed = expected === 'new' ? null : result.changed.flatMap(({ members }) => members);
  return accept({ registryVersion, result: { device: device.device, api_key: apiKey.text, changed } });
}

function parseKeys({ device, keys }: NewDevice): Outcome<readonly DeviceKeyRegistration[]> {
  const parsed: DeviceKeyRegistration[] = [];
  for (const { key_id, public_key } of keys) {
    const key = parseKeyText(device, key_id, public_key);
    if (!key.ok) return key;
    parsed.push(key.value);
  }
  return accept(parsed);
}

function describe(device: NewDevice): Omit<DeviceRegistration, 'keys' | 'apiKeys'> {
  const { device: id, keys: _keys, lat, lon, alt_m: altM, ...description } = device;
  return { id, ...description, position: lat === undefined || lon === undefined ? null : { lat, lon, altM } };
}
