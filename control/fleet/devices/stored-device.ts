import type { PoolClient } from 'pg';
import { gatewayOfOwner } from '../../../core/identity/gateway-owner.ts';
import { failureResult } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type OperationError } from '../../outcome.ts';
import { ERASING_DEVICES_SQL } from '../erasure/erased-devices.ts';

export interface DeviceAttributes {
  readonly class: 'fixed' | 'mobile';
  readonly name: string | null;
  readonly site: string | null;
  readonly owner: string | null;
  readonly status: string;
  readonly tags: readonly string[];
  readonly lat: number | null;
  readonly lon: number | null;
  readonly alt_m: number | null;
}

export interface StoredDevice extends DeviceAttributes {
  readonly device: string;
  readonly version: number;
  readonly disabled: boolean;
  readonly is_retired: boolean;
  /** Implies `is_retired`. */
  readonly is_erasing: boolean;
  readonly report_interval_s: number | null;
  /** True if the device reports its own position, which operators cannot override while it is mobile. */
  readonly reports_position: boolean;
  /** The untrusted gateway that signs for the device, and therefore determines its owner. */
  readonly untrusted_gateway: string | null;
  /** Whether the device is visible to the actor. */
  readonly is_seen: boolean;
}

/** Loads the devices that exist among `ids`, keyed by id. */
export async function loadStoredDevices(
  client: Pick<PoolClient, 'query'>,
  actor: Actor,
  ids: readonly string[],
): Promise<ReadonlyMap<string, StoredDevice>> {
  const { rows } = await client.query<StoredDevice>(
    `SELECT d.id AS device, d.version, d.class, d.name, d.site, d.owner, d.status, d.tags, ST_Y(d.position::geometry) AS lat,
            ST_X(d.position::geometry) AS lon, d.altitude_m AS alt_m, d.disabled, d.retired_at IS NOT NULL AS is_retired,
            d.id IN (${ERASING_DEVICES_SQL}) AS is_erasing,
            d.position_at IS NOT NULL AS reports_position, d.report_interval_s, ${deviceVisibleSql('$2')} AS is_seen,
            (SELECT g.id FROM gateway_devices a JOIN gateways g ON g.id = a.gateway_id
             WHERE a.device_id = d.id AND NOT g.trusted) AS untrusted_gateway
     FROM devices d WHERE d.id = ANY($1)`,
    [ids, actor.zones],
  );
  return new Map(rows.map((row) => [row.device, row]));
}

export function pickDeviceAttributes(device: DeviceAttributes): DeviceAttributes {
  const { class: kind, name, site, owner, status, tags, lat, lon, alt_m } = device;
  return { class: kind, name, site, owner, status, tags, lat, lon, alt_m };
}

/** Health and coverage take an owner with the gateway prefix to mean that the device is behind that gateway. */
export function checkNewOwner(owner: string | null | undefined): OperationError | undefined {
  if (gatewayOfOwner(owner ?? null) === undefined) return undefined;
  return fieldErrorOutcome('owner', 'must not start with "gateway:", which is reserved for the devices of gateways')
    .error;
}

/** Also rejects a new owner for a device of an untrusted gateway, which the database would silently ignore. */
export function checkOwnerChange(before: StoredDevice, owner: string | null | undefined): OperationError | undefined {
  const { device, untrusted_gateway: gateway } = before;
  if (owner === undefined || owner === before.owner) return undefined;
  if (gateway === null) return checkNewOwner(owner);
  const reason = `the devices of the untrusted gateway ${gateway} are one vote, until an admin trusts it`;
  return fieldErrorOutcome('owner', `of ${device} cannot be changed: ${reason}`).error;
}

export const deviceNotFound = (id: string): { readonly ok: false; readonly error: OperationError } =>
  errorOutcome('not-found', `there is no device ${id}`);

export const rejectErasingDevice = (id: string): { readonly ok: false; readonly error: OperationError } =>
  errorOutcome(
    'device-erasing',
    `${id} is being erased: its id is free once that has finished, usually within a minute`,
  );

export function rejectRetiredDevice({ device: id, is_erasing: isErasing }: StoredDevice): {
  readonly ok: false;
  readonly error: OperationError;
} {
  if (isErasing) return rejectErasingDevice(id);
  const detail = `${id} is retired: give the new device another id, re-enable the retired one, or erase it to free its id`;
  return failureResult({ code: 'device-retired', detail, about: id });
}
