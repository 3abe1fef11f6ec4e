import { createHash } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AdoptedIdentity } from './sensor-origins.ts';

export const gatewayAuditSubject = (gateway: string): string => `gateway:${gateway}`;
export const hashGatewaySecret = (secret: string): Buffer => createHash('sha256').update(secret).digest();
export const gatewayNotFound = (id: string) => errorOutcome('not-found', `there is no gateway ${id}`);
export const rejectRevokedGateway = (id: string) =>
  errorOutcome('gateway-revoked', `the gateway ${id} is revoked: add a new gateway with another name`);

interface StoredGateway {
  readonly trusted: boolean;
  readonly revoked: boolean;
}

/** Loads a gateway for a change. A gateway may serve any zone, so only actors with all zones can change one. */
export async function findGatewayToChange(
  client: PoolClient,
  actor: Actor,
  id: string,
): Promise<Outcome<StoredGateway>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { rows } = await client.query<StoredGateway>(
    'SELECT trusted, revoked_at IS NOT NULL AS revoked FROM gateways WHERE id = $1 FOR UPDATE',
    [id],
  );
  return rows[0] === undefined ? gatewayNotFound(id) : successResult(rows[0]);
}

export interface StoredAdoption extends AdoptedIdentity {
  readonly device: string;
  readonly gateway: string;
  readonly isRevoked: boolean;
  readonly model: string | null;
  readonly fields: FieldMapping | null;
}

/** Selects each `StoredAdoption` as `a`, with its gateway `g`. */
export const ADOPTIONS_SQL = `
  SELECT a.device_id AS device, a.gateway_id AS gateway, g.revoked_at IS NOT NULL AS "isRevoked", a.sensor, a.origin, a.model, a.fields
  FROM gateway_devices a JOIN gateways g ON g.id = a.gateway_id`;

export async function findAdoptionOf(
  client: Pick<PoolClient, 'query'>,
  device: string,
): Promise<StoredAdoption | undefined> {
  return (await client.query<StoredAdoption>(`${ADOPTIONS_SQL} WHERE a.device_id = $1`, [device])).rows[0];
}

/** Revokes all signing keys and API keys of the devices. The caller updates the devices' registry version. */
export async function revokeDeviceCredentials(
  client: PoolClient,
  devices: readonly string[],
  registryVersion: string,
): Promise<void> {
  const valid = 'device_id = ANY($1) AND (revoked_at IS NULL OR revoked_at > now())';
  await client.query(`UPDATE device_keys SET revoked_at = now() WHERE ${valid}`, [devices]);
  await client.query(`UPDATE api_keys SET revoked_at = now(), registry_version = $2 WHERE ${valid}`, [
    devices,
    registryVersion,
  ]);
}

/**
 * Whether the signing key or API key that the gateway registered for the adoption `a` is revoked or expired. One transaction
 * registers both, so its time tells the gateway's API key from any that was issued by hand.
 */
export const GATEWAY_KEY_REVOKED_SQL = `EXISTS (
  SELECT FROM device_keys k LEFT JOIN api_keys p ON p.device_id = k.device_id AND p.created_at = k.created_at
  WHERE k.device_id = a.device_id AND k.key_id = a.key_id
    AND least(k.revoked_at, k.not_after, p.revoked_at, p.not_after) <= now())`;
