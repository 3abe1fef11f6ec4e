import type { ApiKeyRotation } from '../../../contracts/operations/keys.ts';
import { successResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { rejectRetiredDevice } from '../devices/stored-device.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { generateApiKey, writeApiKeys } from './write-api-keys.ts';

export interface IssuedApiKey {
  readonly device: string;
  readonly api_key_id: string;
  /** Plaintext API key; never stored. */
  readonly api_key: string;
  readonly others_end_in_s: number;
}

/** Issues a new API key. The device's other API keys expire after the overlap, unless they already expire sooner. */
export async function rotateApiKey(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  { overlap_s: overlapS }: ApiKeyRotation,
): Promise<Outcome<RegistryWriteResult<IssuedApiKey>>> {
  const { text, registration } = generateApiKey();
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    if (known.value.is_retired) return rejectRetiredDevice(known.value);
    await client.query(
      `UPDATE api_keys SET not_after = least(not_after, now() + $2 * interval '1 second'), registry_version = $3
       WHERE device_id = $1`,
      [device, overlapS, version],
    );
    await writeApiKeys(client, [{ device, apiKey: registration }], version);
    const after = { id: registration.id, others_end_in_s: overlapS };
    return successResult({
      result: { device, api_key_id: registration.id, api_key: text, others_end_in_s: overlapS },
      audit: [{ action: 'api-key.rotate', subject: deviceAuditSubject(device), before: null, after }],
    });
  });
}

/** Revokes an API key immediately and permanently. Idempotent. */
export async function revokeApiKey(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWriteResult<{ readonly api_key_id: string; readonly device: string }>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    const { rows } = await client.query<{ device: string; was_revoked: boolean }>(
      `WITH before AS (
         SELECT k.device_id, coalesce(k.revoked_at <= now(), false) AS was_revoked
         FROM api_keys k JOIN devices d ON d.id = k.device_id WHERE k.id = $1 AND ${deviceVisibleSql('$2')})
       UPDATE api_keys SET revoked_at = least(revoked_at, now()), registry_version = $3 FROM before WHERE id = $1
       RETURNING before.device_id AS device, before.was_revoked`,
      [id, actor.zones, version],
    );
    const [key] = rows;
    if (key === undefined) return errorOutcome('not-found', `there is no API key with the id ${id}`);
    const subject = deviceAuditSubject(key.device);
    const event = { action: 'api-key.revoke', subject, before: { id }, after: null } as const;
    return successResult({ result: { api_key_id: id, device: key.device }, audit: key.was_revoked ? [] : [event] });
  });
}
