import type { PoolClient } from 'pg';
import {
  parseRegistryRequestOutcome,
  type QueuedEnrolment,
  type QueuedKeyRotation,
  type RegistryRequest,
  type RegistryRequestOutcome,
  type RegistryRejectionCode,
} from '../../../contracts/redis/registry-request.ts';
import { bumpRegistryVersion, lockRegistry } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Actor } from '../../actor.ts';
import { writeApiKeys } from '../credentials/write-api-keys.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { insertDevices, touchDevices } from '../devices/write-devices.ts';
import { checkActiveKeyLimit, IS_NOT_EXPIRED } from '../credentials/active-keys.ts';
import {
  type DeviceKeyRegistration,
  findKeyRegistrationStatuses,
  insertDeviceKeys,
} from '../credentials/write-keys.ts';
import type { DatabaseStore } from '../../stores.ts';
import { deviceInZoneSql } from '../zones/device-in-zone.ts';

/** Audit identity of a device that ingest has authenticated. It acts only on itself. */
const actorOf = (device: string): Actor => {
  return { name: `device:${device}`, via: 'worker', from: null, role: 'viewer', zones: null };
};

/**
 * Executes a device's registry request (enrolment or new key) atomically and exactly once. The registry lock keeps
 * every check valid until the commit. Requests only add credentials, so the trust version is unchanged. A repeated
 * request returns the stored outcome.
 */
export async function executeRegistryRequest(
  { database }: DatabaseStore,
  request: RegistryRequest,
): Promise<RegistryRequestOutcome> {
  return await inTransaction(database, async (client) => {
    await lockRegistry(client);
    const before = await client.query<{ outcome: unknown }>('SELECT outcome FROM registry_requests WHERE id = $1', [
      request.id,
    ]);
    if (before.rows[0] !== undefined) return parseRegistryRequestOutcome(before.rows[0].outcome);
    // The savepoint lets a rejection undo its writes while its outcome is still recorded.
    await client.query('SAVEPOINT request');
    const changed = await (request.kind === 'enrolment' ? enrol(client, request) : addKey(client, request));
    if (typeof changed === 'string') await client.query('ROLLBACK TO SAVEPOINT request');
    const outcome: RegistryRequestOutcome =
      typeof changed === 'string' ? { state: 'refused', code: changed } : { state: 'done', version: changed.version };
    await client.query('INSERT INTO registry_requests (id, kind, outcome) VALUES ($1, $2, $3)', [
      request.id,
      request.kind,
      JSON.stringify(outcome),
    ]);
    if (typeof changed !== 'string') await appendAudit(client, actorOf(request.device), [changed.event]);
    return outcome;
  });
}

interface Change {
  readonly version: string;
  readonly event: AuditEvent;
}

interface TokenRow {
  readonly class: 'fixed' | 'mobile';
  readonly site: string | null;
  readonly owner: string | null;
  readonly lat: number | null;
  readonly lon: number | null;
}

async function enrol(client: PoolClient, request: QueuedEnrolment): Promise<Change | RegistryRejectionCode> {
  const token = Buffer.from(request.token, 'base64url');
  // Check expiry against the request's receive time, so that worker downtime cannot expire a token that ingest
  // accepted.
  const { rows } = await client.query<TokenRow>(
    `SELECT class, site, owner, ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM enrolment_tokens
     WHERE hash = $1 AND used_at IS NULL AND (device_id IS NULL OR device_id = $2)
       AND expires_at >= timestamptz 'epoch' + $3::bigint * interval '1 millisecond'`,
    [token, request.device, request.received_ms],
  );
  const [described] = rows;
  if (described === undefined) return 'enrolment-token-invalid';
  const { rows: known } = await client.query<{ is_awaited: boolean }>(
    // A device without a valid key can enrol only with a token issued for its id after its last key. A token older than the
    // device must come from the device's zones, or an operator could claim ids that another zone is about to use.
    `SELECT NOT disabled AND NOT EXISTS (SELECT FROM device_keys WHERE device_id = d.id AND ${IS_NOT_EXPIRED})
       AND EXISTS (SELECT FROM enrolment_tokens t WHERE hash = $2 AND device_id = d.id
         AND NOT EXISTS (SELECT FROM device_keys k WHERE k.device_id = d.id AND k.created_at > t.created_at)
         AND (t.created_at >= d.created_at OR NOT EXISTS (
         SELECT FROM zones z WHERE ${deviceInZoneSql('z', 't')} AND ${deviceInZoneSql()} IS NOT TRUE))
       ) AS is_awaited FROM devices d WHERE id = $1`,
    [request.device, token],
  );
  if (known[0]?.is_awaited === false) return 'device-exists';
  if (known.length > 0) await clearPreviousHardware(client, request);
  const key = keyOf(request);
  if ((await findKeyRegistrationStatuses(client, [key]))[0] !== 'new') return 'key-exists';

  const version = await bumpRegistryVersion(client);
  const attributes = { ...described, name: null, status: 'Actual', tags: [], alt_m: null };
  const newDevices = known.length === 0 ? [{ device: request.device, ...attributes }] : [];
  const added = await insertDevices(client, actorOf(request.device), newDevices, version, described.site);
  if (!added.ok) return 'enrolment-token-invalid';
  if (known.length > 0) await touchDevices(client, [request.device], version);
  await insertDeviceKeys(client, [key]);
  const { id, hash, broker_hash: brokerHash } = request.api_key;
  const apiKey = { id, hash: Buffer.from(hash, 'base64url'), brokerHash };
  const written = await writeApiKeys(client, [{ device: request.device, apiKey }], version);
  // Two seeds can be searched for that give one id. Throwing would stall the requests behind this one.
  if ('taken' in written) return 'key-exists';
  await client.query(
    'UPDATE enrolment_tokens SET used_at = now(), used_by = $2, registry_version = $3 WHERE hash = $1',
    [token, request.device, version],
  );
  const after = {
    ...added.value[0]?.after,
    key: request.key.id,
    thumbprint: request.key.thumbprint,
    api_key_id: id,
  };
  return {
    version,
    event: { action: 'device.enrol', subject: deviceAuditSubject(request.device), before: null, after },
  };
}

/** Firmware usually has a fixed key id, so the revoked key that has it is renamed. The clock offset is measured afresh. */
async function clearPreviousHardware(client: PoolClient, { device, key }: QueuedEnrolment): Promise<void> {
  await client.query(
    `UPDATE device_keys SET key_id = left(key_id, 19) || '-old-' || left(thumbprint, 8) WHERE device_id = $1 AND key_id = $2`,
    [device, key.id],
  );
  await client.query('DELETE FROM device_clocks WHERE device_id = $1', [device]);
}

async function addKey(client: PoolClient, request: QueuedKeyRotation): Promise<Change | RegistryRejectionCode> {
  const { device, signed_by: signedBy } = request;
  const { rows } = await client.query<{ disabled: boolean; is_trusted: boolean }>(
    // Check the signing key again: a queued request must not let a stolen key outlive its revocation.
    `SELECT disabled, EXISTS (SELECT FROM device_keys WHERE device_id = id AND key_id = $2
       AND (revoked_at IS NULL OR revoked_at > now())) AS is_trusted FROM devices WHERE id = $1`,
    [device, signedBy],
  );
  if (rows[0]?.disabled !== false) return 'device-disabled';
  if (!rows[0].is_trusted) return 'key-revoked';
  const key = keyOf(request);
  if ((await findKeyRegistrationStatuses(client, [key]))[0] !== 'new') return 'key-exists';

  const version = await bumpRegistryVersion(client);
  await insertDeviceKeys(client, [{ ...key, notBeforeMs: request.not_before_ms, notAfterMs: request.not_after_ms }]);
  if ((await checkActiveKeyLimit(client, device)) !== undefined) return 'too-many-keys';
  await touchDevices(client, [device], version);
  const after = { key: request.key.id, thumbprint: request.key.thumbprint, signed_by: signedBy };
  return { version, event: { action: 'key.add', subject: deviceAuditSubject(device), before: null, after } };
}

function keyOf({ device, key }: RegistryRequest): { readonly device: string; readonly key: DeviceKeyRegistration } {
  const publicKey = Buffer.from(key.public_key, 'base64url');
  return { device, key: { id: key.id, publicKey, thumbprint: key.thumbprint } };
}
