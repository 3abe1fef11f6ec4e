import { randomBytes } from 'node:crypto';
import type { AddedGateway } from '../../../contracts/api/gateways.ts';
import type { NewGateway } from '../../../contracts/operations/gateways.ts';
import { gatewayOwner } from '../../../core/identity/gateway-owner.ts';
import { successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  findGatewayToChange,
  gatewayAuditSubject,
  hashGatewaySecret,
  rejectRevokedGateway,
  revokeDeviceCredentials,
} from './stored-gateway.ts';

const TOKEN_TTL_S = 86_400;

/** Adds a gateway and returns its one-time token. For a gateway that is still pending, it replaces the token. */
export async function addGateway(
  { database }: DatabaseStore,
  actor: Actor,
  { id }: NewGateway,
): Promise<Outcome<AddedGateway>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const token = `tg_${randomBytes(32).toString('base64url')}`;
  return await changeWithAudit(database, actor, 'operator', async (client) => {
    const { rows } = await client.query<{ token_expires_at: Date }>(
      `INSERT INTO gateways (id, token_hash, token_expires_at) VALUES ($1, $2, now() + $3 * interval '1 second')
       ON CONFLICT (id) DO UPDATE SET token_hash = excluded.token_hash, token_expires_at = excluded.token_expires_at
         WHERE gateways.enrolled_at IS NULL AND gateways.revoked_at IS NULL
       RETURNING token_expires_at`,
      [id, hashGatewaySecret(token), TOKEN_TTL_S],
    );
    const expiresAt = rows[0]?.token_expires_at.toISOString();
    if (expiresAt === undefined)
      return errorOutcome('gateway-exists', `the gateway ${id} already exists: choose another name`);
    const after = { expires_at: expiresAt };
    return successResult({
      result: { id, token, token_expires_at: expiresAt },
      audit: [{ action: 'gateway.add', subject: gatewayAuditSubject(id), before: null, after } as const],
    });
  });
}

interface ChangedGateway {
  readonly id: string;
  /** Number of devices that the change affected. */
  readonly devices: number;
}

/** Trusted: each device votes by its own site and owner. Untrusted: all have the gateway as their owner. */
export async function setGatewayTrust(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  trusted: boolean,
): Promise<Outcome<RegistryWriteResult<ChangedGateway>>> {
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, version) => {
    const gateway = await findGatewayToChange(client, actor, id);
    if (!gateway.ok) return gateway;
    if (gateway.value.revoked) return rejectRevokedGateway(id);
    if (gateway.value.trusted === trusted) return successResult({ result: { id, devices: 0 }, audit: [] });
    await client.query('UPDATE gateways SET trusted = $2 WHERE id = $1', [id, trusted]);
    if (!trusted) {
      await client.query(
        'UPDATE gateway_devices a SET saved_owner = d.owner FROM devices d WHERE d.id = a.device_id AND a.gateway_id = $1',
        [id],
      );
    }
    const { rowCount } = await client.query(
      `UPDATE devices d SET owner = coalesce($2, a.saved_owner), version = version + 1, registry_version = $3
       FROM gateway_devices a WHERE a.device_id = d.id AND a.gateway_id = $1`,
      [id, trusted ? null : gatewayOwner(id), version],
    );
    const event: AuditEvent = {
      action: 'gateway.change',
      subject: gatewayAuditSubject(id),
      before: { trusted: !trusted },
      after: { trusted },
    };
    return successResult({ result: { id, devices: rowCount ?? 0 }, audit: [event] });
  });
}

/**
 * Permanently revokes a gateway's credential and all keys of its devices. The devices are disabled, so that they are
 * not reported as offline, and keep their history for a replacement gateway. Idempotent.
 */
export async function revokeGateway(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWriteResult<ChangedGateway>>> {
  return await changeRegistry(stores, actor, { needs: 'operator', revokesAccess: true }, async (client, version) => {
    const gateway = await findGatewayToChange(client, actor, id);
    if (!gateway.ok) return gateway;
    if (gateway.value.revoked) return successResult({ result: { id, devices: 0 }, audit: [] });
    await client.query('UPDATE gateways SET revoked_at = now() WHERE id = $1', [id]);
    const { rows } = await client.query<{ device: string; was_disabled: boolean }>(
      `UPDATE devices d SET disabled = true, version = d.version + 1, registry_version = $2
       FROM gateway_devices a JOIN devices before ON before.id = a.device_id WHERE a.device_id = d.id AND a.gateway_id = $1
       RETURNING d.id AS device, before.disabled AS was_disabled`,
      [id, version],
    );
    const devices = rows.map(({ device }) => device);
    await revokeDeviceCredentials(client, devices, version);
    const disabled = rows.filter((row) => !row.was_disabled);
    const audit: readonly AuditEvent[] = [
      { action: 'gateway.revoke', subject: gatewayAuditSubject(id), before: { devices: rows.length }, after: null },
      ...disabled.map(({ device }): AuditEvent => {
        const change = { before: { disabled: false }, after: { disabled: true } };
        return { action: 'device.disable', subject: deviceAuditSubject(device), ...change };
      }),
    ];
    return successResult({ result: { id, devices: disabled.length }, audit });
  });
}
