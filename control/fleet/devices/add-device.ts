import type { NewDevice } from '../../../contracts/operations/device.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { makeApiKey } from '../credentials/api-key-registration.ts';
import { changeRegistry, type Written } from '../../change-registry.ts';
import { parseKeyText, type DeviceKeyRegistration } from '../credentials/key-registration.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { writeRegistrations, type DeviceRegistration, type Expected } from './register-devices.ts';

export interface AddedDevice {
  readonly device: string;
  /** Its text, which is kept nowhere. */
  readonly api_key: string;
  /** Of a known device, what is different now: `site`, `tags`; null for a new one. */
  readonly changed: readonly string[] | null;
}

/** A device that nobody knows yet, with an API key that is made for it. */
export async function addDevice(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<Written<AddedDevice>>> {
  return await register(stores, actor, device, 'new');
}

/** What is said of a known device holds from then on, and what is left out stays. It gets the keys, and one more API key. */
export async function addDeviceAgain(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
): Promise<Outcome<Written<AddedDevice>>> {
  return await register(stores, actor, device, 'known');
}

async function register(
  stores: DatabaseStore,
  actor: Actor,
  device: NewDevice,
  expected: Expected,
): Promise<Outcome<Written<AddedDevice>>> {
  const keys = parseKeys(device);
  if (!keys.ok) return keys;
  const apiKey = makeApiKey();
  const registration = { ...describe(device), keys: keys.value, apiKeys: [apiKey.registration] };
  const written = await changeRegistry(stores, actor, { needs: 'operator', takesAway: true }, (client, version) =>
    writeRegistrations(client, actor, [registration], version, expected),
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
