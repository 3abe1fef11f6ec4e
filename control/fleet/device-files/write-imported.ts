import { createHash } from 'node:crypto';
import type { NewDevice } from '../../../contracts/operations/device.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { writeDeviceRegistrations, type DeviceRegistration } from '../devices/register-devices.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

interface Tokens {
  /** Enrolment tokens of the new devices, by device id. */
  readonly tokens: Readonly<Record<string, string>>;
  readonly expiresAt: string;
}

/** Writes one batch of imported devices and the enrolment tokens of the new ones. Idempotent. */
export async function writeImportBatch(
  stores: DatabaseStore,
  actor: Actor,
  devices: readonly NewDevice[],
  { tokens, expiresAt }: Tokens,
): Promise<Outcome<RegistryWriteResult<{ readonly changed: number }>>> {
  const pending = devices.flatMap(({ device }) => {
    const token = tokens[device];
    return token === undefined ? [] : [{ device, hash: createHash('sha256').update(token).digest('hex') }];
  });
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const registered = await writeDeviceRegistrations(client, actor, devices.map(registrationOf), registryVersion);
    if (!registered.ok) return registered;
    const { rows } = await client.query<{ device: string }>(
      `INSERT INTO enrolment_tokens (hash, device_id, class, site, owner, position, expires_at, registry_version)
       SELECT decode(given.hash, 'hex'), d.id, d.class, d.site, d.owner, d.position, $2, $3
       FROM json_to_recordset($1) AS given (device text, hash text) JOIN devices d ON d.id = given.device
       ON CONFLICT (hash) DO NOTHING RETURNING device_id AS device`,
      [JSON.stringify(pending), expiresAt, registryVersion],
    );
    const audit = rows.map(({ device }): AuditEvent => {
      const after = { device, expires_at: expiresAt };
      return { action: 'enrolment-token.add', subject: deviceAuditSubject(device), before: null, after };
    });
    return successResult({
      result: { changed: registered.value.result.changed.length },
      audit: [...registered.value.audit, ...audit],
    });
  });
}

export function registrationOf({
  device: id,
  keys: _none,
  lat,
  lon,
  alt_m: altM,
  ...description
}: NewDevice): DeviceRegistration {
  const position = lat === undefined || lon === undefined ? null : { lat, lon, altM };
  return { id, ...description, position, keys: [], apiKeys: [] };
}
