import { createHash, randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { createEnrolmentToken } from '../../../core/identity/enrolment-token.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { warningsOf } from '../../alerting/rules/unwatched-values.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import type { AuditedChange } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { IS_NOT_EXPIRED } from '../credentials/active-keys.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { rejectRetiredDevice } from '../devices/stored-device.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { findAdoptionOf } from '../gateways/stored-gateway.ts';
import { expireEnrolmentTokens, forgetHardware, warnOfMutes } from '../devices/forget-hardware.ts';

export const DEVICE_TOKEN_TTL_S = 7 * 86_400;

export interface DeviceEnrolmentToken {
  readonly device: string;
  /** Plaintext enrolment token; never stored. */
  readonly token: string;
  readonly expires_at: string;
  readonly warnings?: string[] | undefined;
}

/** Revokes all credentials of a device at once, and issues a token with which new hardware enrols under the same id. */
export async function replaceHardware(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  ttlS = DEVICE_TOKEN_TTL_S,
  keepCalibration = false,
): Promise<Outcome<RegistryWriteResult<DeviceEnrolmentToken>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, (client, version) =>
    writeReplacement(client, actor, id, ttlS, version, keepCalibration),
  );
}

/** Like `replaceHardware`, but only for a device without a valid signing key, so that it cannot cut off a working one. */
export async function reissueEnrolmentToken(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  ttlS: number,
): Promise<Outcome<RegistryWriteResult<DeviceEnrolmentToken>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, id);
    if (!known.ok) return errorOutcome('device-exists', `the device ${id} already exists`);
    const valid = await client.query(`SELECT FROM device_keys WHERE device_id = $1 AND ${IS_NOT_EXPIRED}`, [id]);
    if (valid.rowCount === 0 || known.value.is_retired) return await writeReplacement(client, actor, id, ttlS, version);
    return errorOutcome(
      'device-exists',
      `the device ${id} already exists and has a valid key: for new hardware, choose "Replace hardware" on its page or run "telltale devices replace ${id}"`,
    );
  });
}

async function writeReplacement(
  client: PoolClient,
  actor: Actor,
  id: string,
  ttlS: number,
  version: string,
  keepCalibration = false,
): Promise<Outcome<AuditedChange<DeviceEnrolmentToken>>> {
  const known = await findDeviceAndCheckVersion(client, actor, id);
  if (!known.ok) return known;
  if (known.value.is_retired) return rejectRetiredDevice(known.value);
  if ((await findAdoptionOf(client, id))?.isRevoked === false) {
    return errorOutcome(
      'device-exists',
      `a gateway signs for ${id}, so it does not enrol with a token: switch the new sensor on, and choose it under "Replace hardware" on the device's page, or name it as the replacement's sensor`,
    );
  }
  const unrevoked = 'device_id = $1 AND (revoked_at IS NULL OR revoked_at > now())';
  const keys = await client.query<{ id: string }>(
    `UPDATE device_keys SET revoked_at = now() WHERE ${unrevoked} RETURNING key_id AS id`,
    [id],
  );
  const apiKeys = await client.query<{ id: string }>(
    `UPDATE api_keys SET revoked_at = now(), registry_version = $2 WHERE ${unrevoked} RETURNING id`,
    [id, version],
  );
  await expireEnrolmentTokens(client, id, version);
  // Only a device that has had a key since its last replacement has hardware to replace.
  const replaced = await client.query(
    `SELECT FROM devices d JOIN device_keys k ON k.device_id = d.id WHERE d.id = $1 AND k.created_at > coalesce(d.replaced_at, '-infinity')`,
    [id],
  );
  if (replaced.rowCount !== 0) await forgetHardware(client, id, keepCalibration);
  await touchDevices(client, [id], version);
  const { result, audit } = await insertDeviceToken(client, id, ttlS, version);
  const before = { keys: keys.rows.map((key) => key.id), api_keys: apiKeys.rows.map((key) => key.id) };
  const event: AuditEvent = { action: 'device.replace', subject: deviceAuditSubject(id), before, after: null };
  const isChanged = replaced.rowCount !== 0 || keys.rows.length + apiKeys.rows.length > 0;
  const warned = { ...result, ...warningsOf({ warnings: await warnOfMutes(client, id) }) };
  return successResult({ result: warned, audit: isChanged ? [event, ...audit] : audit });
}

/** Issues a token that only this registered device can use. */
export async function insertDeviceToken(
  client: PoolClient,
  id: string,
  ttlS: number,
  registryVersion: string,
): Promise<AuditedChange<DeviceEnrolmentToken>> {
  const token = createEnrolmentToken(randomBytes);
  const { rows } = await client.query<{ expires_at: Date }>(
    `INSERT INTO enrolment_tokens (hash, device_id, class, site, owner, position, expires_at, registry_version)
     SELECT $1, id, class, site, owner, position, now() + $3 * interval '1 second', $4 FROM devices WHERE id = $2
     RETURNING expires_at`,
    [createHash('sha256').update(token).digest(), id, ttlS, registryVersion],
  );
  const after = { device: id, expires_at: rows[0]?.expires_at.toISOString() ?? '' };
  return {
    result: { ...after, token },
    audit: [{ action: 'enrolment-token.add', subject: deviceAuditSubject(id), before: null, after }],
  };
}
