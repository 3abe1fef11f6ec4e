import { createHash, randomBytes } from 'node:crypto';
import type { NewDevice } from '../../../contracts/operations/device.ts';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { subjectOfDevice } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWrite } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { writeDeviceRegistrations } from './register-devices.ts';

export interface PendingDevice {
  readonly device: string;
  /** Plaintext enrolment token; never stored. */
  readonly token: string;
  readonly expires_at: string;
}

const TOKEN_TTL_S = 7 * 86_400;

/** Registers a device without keys and returns an enrolment token that only this device can use. */
export async function addPendingDevice(
  stores: DatabaseStore,
  actor: Actor,
  { device: id, keys: _none, lat, lon, alt_m: altM, ...description }: NewDevice,
): Promise<Outcome<RegistryWrite<PendingDevice>>> {
  const token = createEnrolmentToken(randomBytes);
  const position = lat === undefined || lon === undefined ? null : { lat, lon, altM };
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const registration = { id, ...description, position, keys: [], apiKeys: [] };
    const registered = await writeDeviceRegistrations(client, actor, [registration], registryVersion, 'new');
    if (!registered.ok) return registered;
    const { rows } = await client.query<{ expires_at: Date }>(
      `INSERT INTO enrolment_tokens (hash, device_id, class, site, owner, position, expires_at, registry_version)
       SELECT $1, id, class, site, owner, position, now() + $3 * interval '1 second', $4 FROM devices WHERE id = $2
       RETURNING expires_at`,
      [createHash('sha256').update(token).digest(), id, TOKEN_TTL_S, registryVersion],
    );
    const expiresAt = rows[0]?.expires_at.toISOString() ?? '';
    const after = { device: id, expires_at: expiresAt };
    return accept({
      result: { device: id, token, expires_at: expiresAt },
      audit: [
        ...registered.value.audit,
        { action: 'enrolment-token.add', subject: subjectOfDevice(id), before: null, after } as const,
      ],
    });
  });
}
