import type { PoolClient } from 'pg';
import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { Position } from '../../../core/geo/position.ts';
import { deriveDeviceId, RESERVED_DEVICE_IDS } from '../../../core/identity/derive-device-id.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { ApiKeyRegistration } from '../credentials/write-api-keys.ts';
import { diffFields } from '../../security/audit/audit-entry.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import type { AuditedChange } from '../../change-with-audit.ts';
import type { DeviceKeyRegistration } from '../credentials/write-keys.ts';
import { registerDeviceKeys } from '../credentials/register-keys.ts';
import { errorOutcome, type Outcome, type OperationError } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  checkNewOwner,
  checkOwnerChange,
  pickDeviceAttributes,
  loadStoredDevices,
  deviceNotFound,
  rejectErasingDevice,
  rejectRetiredDevice,
  type DeviceAttributes,
  type StoredDevice,
} from './stored-device.ts';
import { insertDevices, touchDevices, updateDevices } from './write-devices.ts';
import { changeRegistryAndWarn, type Warned } from '../../alerting/rules/unwatched-values.ts';

/** A device and its keys. For an existing device, undefined fields stay unchanged. */
export interface DeviceRegistration {
  readonly id: string;
  /** Defaults to `fixed` for a new device. */
  readonly class?: 'fixed' | 'mobile' | undefined;
  readonly name?: string | null | undefined;
  readonly site?: string | null | undefined;
  readonly owner?: string | null | undefined;
  /** Null leaves the position unchanged. */
  readonly position: Position | null;
  /** Highest CAP status of alerts about this device. Defaults to `Actual`. */
  readonly status?: CapStatus | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly keys: readonly DeviceKeyRegistration[];
  readonly apiKeys: readonly ApiKeyRegistration[];
}

export interface DeviceRegistrationResult {
  readonly added: number;
  readonly changed: readonly ChangedDevice[];
  /** Mobile devices that keep their self-reported position instead of the given one. */
  readonly placed: readonly string[];
}

interface ChangedDevice {
  readonly device: string;
  /** Names of the changed fields, such as `site` and `tags`. */
  readonly members: readonly string[];
}

/** Whether the devices must be new or must already exist; undefined allows both. */
export type ExpectedExistence = 'new' | 'known' | undefined;

/** Atomically adds new devices and keys and updates existing devices. Existing keys that are not listed stay valid. */
export async function registerDevices(
  stores: DatabaseStore,
  actor: Actor,
  devices: readonly DeviceRegistration[],
): Promise<Outcome<RegistryWriteResult<Warned<DeviceRegistrationResult>>>> {
  const options = { needs: 'operator', revokesAccess: true, devices: devices.map(({ id }) => id) } as const;
  return await changeRegistryAndWarn(stores, actor, options, (client, version) =>
    writeDeviceRegistrations(client, actor, devices, version),
  );
}

/** Like `registerDevices`, but within the caller's registry transaction. */
export async function writeDeviceRegistrations(
  client: PoolClient,
  actor: Actor,
  devices: readonly DeviceRegistration[],
  registryVersion: string,
  expected?: ExpectedExistence,
): Promise<Outcome<AuditedChange<DeviceRegistrationResult>>> {
  const ids = devices.map(({ id }) => id);
  if (new Set(ids).size < ids.length) return errorOutcome('schema-invalid', 'a device appears twice: keep one');
  const known = await loadStoredDevices(client, actor, ids);
  const refusal = devices.map((device) => checkRegistration(device, known.get(device.id), expected)).find(Boolean);
  if (refusal !== undefined) return { ok: false, error: refusal };

  const described = devices.map((device) => ({ device: device.id, ...mergeAttributes(device, known.get(device.id)) }));
  const added = described.filter(({ device }) => !known.has(device));
  const changes = described.flatMap(({ device, ...after }) => {
    const stored = known.get(device);
    if (stored === undefined) return [];
    const before = pickDeviceAttributes(stored);
    const compared = diffFields(before, after);
    return compared === undefined ? [] : [{ device, before, after, members: Object.keys(compared.after) }];
  });
  const inserted = await insertDevices(client, actor, added, registryVersion);
  if (!inserted.ok) return inserted;
  const updated = await updateDevices(client, actor, changes, registryVersion);
  if (!updated.ok) return updated;
  await touchDevices(client, ids, registryVersion);

  const keys = await registerDeviceKeys(client, devices, registryVersion);
  if (!keys.ok) return keys;
  const changed = changes.map(({ device, members }) => ({ device, members }));
  const audit = [...inserted.value, ...updated.value, ...keys.value];
  const placed = devices.filter(
    (device) => device.position !== null && keepsReportedPosition(device, known.get(device.id)),
  );
  return successResult({ result: { added: added.length, changed, placed: placed.map(({ id }) => id) }, audit });
}

export function checkRegistration(
  { id, position, owner }: DeviceRegistration,
  known: StoredDevice | undefined,
  expected: ExpectedExistence,
): OperationError | undefined {
  // PostGIS would wrap out-of-range coordinates and silently put the device somewhere else.
  if (position !== null && !(Math.abs(position.lat) <= 90 && Math.abs(position.lon) <= 180)) {
    return errorOutcome('schema-invalid', `${id} cannot be located at lat ${position.lat}, lon ${position.lon}`).error;
  }
  if (expected === 'known' && known?.is_seen !== true) return deviceNotFound(id).error;
  if (known?.is_seen === true && known.is_erasing) return rejectErasingDevice(id).error;
  if (known !== undefined && (expected === 'new' || !known.is_seen)) {
    return errorOutcome('device-exists', `the device ${id} already exists`).error;
  }
  if (known === undefined) return checkNewDeviceId(id) ?? checkNewOwner(owner);
  // Reject the id of a retired device, so that a new device does not inherit its history by accident.
  return known.is_retired ? rejectRetiredDevice(known).error : checkOwnerChange(known, owner);
}

export function checkNewDeviceId(id: string): OperationError | undefined {
  if (!RESERVED_DEVICE_IDS.has(id)) return undefined;
  const detail = `the id ${id} is reserved for a page or an API route: choose another, such as ${deriveDeviceId(id)}`;
  return errorOutcome('schema-invalid', detail).error;
}

export function mergeAttributes(registration: DeviceRegistration, before: StoredDevice | undefined): DeviceAttributes {
  const position = keepsReportedPosition(registration, before) ? null : registration.position;
  return {
    class: registration.class ?? before?.class ?? 'fixed',
    name: registration.name === undefined ? (before?.name ?? null) : registration.name,
    site: registration.site === undefined ? (before?.site ?? null) : registration.site,
    owner: registration.owner === undefined ? (before?.owner ?? null) : registration.owner,
    status: registration.status ?? before?.status ?? 'Actual',
    tags: registration.tags ?? before?.tags ?? [],
    lat: position?.lat ?? before?.lat ?? null,
    lon: position?.lon ?? before?.lon ?? null,
    alt_m: position?.altM ?? before?.alt_m ?? null,
  };
}

/** A mobile device that has reported a position is there, and not where it is registered. */
function keepsReportedPosition(
  registration: Pick<DeviceRegistration, 'class'>,
  before: StoredDevice | undefined,
): boolean {
  return before?.reports_position === true && (registration.class ?? before.class) === 'mobile';
}
