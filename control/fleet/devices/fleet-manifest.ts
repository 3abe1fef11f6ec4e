import { z } from 'zod';
import { deviceNameSchema, tagSchema } from '../../../contracts/operations/fields.ts';
import { capStatusSchema } from '../../../core/alerts/alert.ts';
import { parseDeviceId } from '../../../core/identity/ids.ts';
import { accept } from '../../../core/result.ts';
import { parseApiKeyText } from '../credentials/api-key-registration.ts';
import { parseKeyText, type DeviceKeyRegistration } from '../credentials/key-registration.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { formatManifestErrors } from './explain-manifest.ts';
import type { DeviceRegistration } from './register-devices.ts';

const manifestSchema = z.strictObject({
  devices: z.array(
    z.strictObject({
      id: z.string(),
      /** Omitted fields of an existing device stay unchanged. A new device defaults to fixed, with no site or owner. */
      class: z.enum(['fixed', 'mobile']).optional(),
      name: deviceNameSchema.nullable().optional(),
      site: z.string().nullable().optional(),
      owner: z.string().nullable().optional(),
      status: capStatusSchema.optional(),
      tags: z.array(tagSchema).optional(),
      lat: z.number().min(-90).max(90),
      lon: z.number().min(-180).max(180),
      api_key: z.string(),
      keys: z.array(z.strictObject({ id: z.string(), public_key: z.string() })).min(1),
    }),
  ),
});

export type ManifestDevice = z.infer<typeof manifestSchema>['devices'][number];

/** Validates a manifest. Separate from `createRegistration`, because hashing API keys for the broker is slow. */
export function parseManifestDevices(input: unknown): Outcome<readonly ManifestDevice[]> {
  const parsed = manifestSchema.safeParse(input);
  if (!parsed.success) {
    return rejectWith(
      'schema-invalid',
      `this is not a valid manifest:\n${formatManifestErrors(parsed.error.issues, input).join('\n')}`,
    );
  }
  const { devices } = parsed.data;
  const seen = new Set<string>();
  for (const { id } of devices) {
    if (seen.has(id)) return rejectWith('schema-invalid', `the manifest has the device "${id}" twice: keep one`);
    seen.add(id);
  }
  return accept(devices);
}

/** Converts a manifest entry to the input of `registerDevices`. */
export function createRegistration(device: ManifestDevice): Outcome<DeviceRegistration> {
  const id = parseDeviceId(device.id);
  if (id === undefined) return rejectWith('schema-invalid', `${device.id} is not a device id`);
  const keys: DeviceKeyRegistration[] = [];
  for (const { id: keyId, public_key: publicKey } of device.keys) {
    const key = parseKeyText(id, keyId, publicKey);
    if (!key.ok) return key;
    keys.push(key.value);
  }
  const apiKey = parseApiKeyText(device.api_key);
  if (!apiKey.ok) return apiKey;
  const { class: deviceClass, name, site, owner, status, tags, lat, lon } = device;
  const described = { class: deviceClass, name, site, owner, status, tags, position: { lat, lon } };
  return accept({ id, ...described, keys, apiKeys: [apiKey.value] });
}
