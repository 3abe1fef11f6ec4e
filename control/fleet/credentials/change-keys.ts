import type { PoolClient } from 'pg';
import type { KeyRotation, NewDeviceKey } from '../../../contracts/operations/keys.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import type { AuditedChange } from '../../change-with-audit.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { rejectRetiredDevice } from '../devices/stored-device.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { checkActiveKeyLimit } from './active-keys.ts';
import {
  parsePublicKeyText,
  type DeviceKeyRegistration,
  findKeyRegistrationStatuses,
  rejectErasedKey,
  insertDeviceKeys,
} from './write-keys.ts';

export interface DeviceKeyRef {
  readonly device: string;
  readonly key_id: string;
}

/** Adds a signing key to a device. At most two keys may be active at once. */
export async function addKey(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  { key_id: keyId, public_key: publicKey }: NewDeviceKey,
): Promise<Outcome<RegistryWriteResult<DeviceKeyRef>>> {
  const key = parsePublicKeyText(device, keyId, publicKey);
  if (!key.ok) return key;
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) =>
    writeKey(client, actor, device, key.value, version, 'key.add'),
  );
}

/** Adds a signing key. The device's other keys expire after the overlap, unless they already expire sooner. */
export async function rotateKey(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  { key_id: keyId, public_key: publicKey, overlap_s: overlapS }: KeyRotation,
): Promise<Outcome<RegistryWriteResult<DeviceKeyRef>>> {
  const key = parsePublicKeyText(device, keyId, publicKey);
  if (!key.ok) return key;
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    await client.query(
      `UPDATE device_keys SET not_after = least(not_after, now() + $2 * interval '1 second') WHERE device_id = $1`,
      [device, overlapS],
    );
    return await writeKey(client, actor, device, key.value, version, 'key.rotate', { others_end_in_s: overlapS });
  });
}

/** Revokes a signing key immediately and permanently. Idempotent. */
export async function revokeKey(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  keyId: string,
): Promise<Outcome<RegistryWriteResult<DeviceKeyRef>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    const { rows } = await client.query<{ was_revoked: boolean }>(
      `WITH before AS (SELECT revoked_at <= now() AS was_revoked FROM device_keys WHERE device_id = $1 AND key_id = $2)
       UPDATE device_keys SET revoked_at = least(revoked_at, now()) WHERE device_id = $1 AND key_id = $2
       RETURNING coalesce((SELECT was_revoked FROM before), false) AS was_revoked`,
      [device, keyId],
    );
    const [key] = rows;
    if (key === undefined) return errorOutcome('not-found', `${device} has no key ${keyId}`);
    await touchDevices(client, [device], version);
    const event = {
      action: 'key.revoke',
      subject: deviceAuditSubject(device),
      before: { key: keyId },
      after: null,
    } as const;
    return successResult({ result: { device, key_id: keyId }, audit: key.was_revoked ? [] : [event] });
  });
}

async function writeKey(
  client: PoolClient,
  actor: Actor,
  device: string,
  key: DeviceKeyRegistration,
  registryVersion: string,
  action: AuditEvent['action'],
  auditDetails: object = {},
): Promise<Outcome<AuditedChange<DeviceKeyRef>>> {
  const known = await findDeviceAndCheckVersion(client, actor, device);
  if (!known.ok) return known;
  if (known.value.is_retired) return rejectRetiredDevice(known.value);
  const [status] = await findKeyRegistrationStatuses(client, [{ device, key }]);
  if (status === 'erased') return rejectErasedKey(`${device}/${key.id}`);
  if (status !== 'new') {
    const detail = `${device}/${key.id} already exists, or the same key is registered under another name`;
    return errorOutcome('key-exists', `${detail}: use another key id or key`);
  }
  await insertDeviceKeys(client, [{ device, key }]);
  const tooMany = await checkActiveKeyLimit(client, device);
  if (tooMany !== undefined) return { ok: false, error: tooMany };
  await touchDevices(client, [device], registryVersion);
  const after = { key: key.id, thumbprint: key.thumbprint, ...auditDetails };
  const audit = [{ action, subject: deviceAuditSubject(device), before: null, after }];
  return successResult({ result: { device, key_id: key.id }, audit });
}
