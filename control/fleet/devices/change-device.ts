import type { PoolClient } from 'pg';
import type { DeviceUpdate } from '../../../contracts/operations/device.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryChangeOptions, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { diffFields, deviceAuditSubject, type AuditAction } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import {
  checkOwnerChange,
  pickDeviceAttributes,
  loadStoredDevices,
  deviceNotFound,
  type DeviceAttributes,
  type StoredDevice,
  rejectErasingDevice,
  rejectRetiredDevice,
} from './stored-device.ts';
import { updateDevices } from './write-devices.ts';
import { changeRegistryAndWarn, type Warned } from '../../alerting/rules/unwatched-values.ts';

interface UpdatedDevice extends DeviceAttributes {
  readonly device: string;
  readonly report_interval_s: number | null;
  /** Version to send with the next update (optimistic locking). */
  readonly version: number;
}

/**
 * Updates a device. Undefined fields stay unchanged.
 * @param expectedVersion the update is rejected if the stored version differs; undefined skips the check
 */
export async function updateDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  change: DeviceUpdate,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<Warned<UpdatedDevice>>>> {
  const options = { needs: 'operator', devices: [id], site: change.site } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, registryVersion) => {
    const before = await findDeviceAndCheckVersion(client, actor, id, expectedVersion);
    if (!before.ok) return before;
    if (before.value.is_erasing) return rejectErasingDevice(id);
    const fixedOwner = checkOwnerChange(before.value, change.owner);
    if (fixedOwner !== undefined) return { ok: false, error: fixedOwner };
    const { reports_position: reports, class: kind } = before.value;
    if (change.lat !== undefined && reports && (change.class ?? kind) === 'mobile') {
      const detail = `${id} reports its own position`;
      return errorOutcome('schema-invalid', detail, [{ pointer: '/lat', detail: `cannot be given: ${detail}` }]);
    }
    const known = { ...pickDeviceAttributes(before.value), report_interval_s: before.value.report_interval_s };
    const after = { ...known, ...withoutUndefined(change), ...(change.lat === null && { alt_m: null }) };
    const compared = diffFields(known, after);
    const result = { device: id, ...after, version: before.value.version + (compared === undefined ? 0 : 1) };
    if (compared === undefined) return successResult({ result, audit: [] });
    const audit = await updateDevices(client, actor, [{ device: id, before: known, after }], registryVersion);
    if (!audit.ok) return audit;
    await client.query('UPDATE devices SET report_interval_s = $2 WHERE id = $1', [id, after.report_interval_s]);
    return successResult({ result, audit: audit.value });
  });
}

export async function findDeviceAndCheckVersion(
  client: PoolClient,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<StoredDevice>> {
  const device = (await loadStoredDevices(client, actor, [id])).get(id);
  if (device?.is_seen !== true) return deviceNotFound(id);
  if (expectedVersion === undefined || expectedVersion === device.version) return successResult(device);
  return errorOutcome(
    'version-mismatch',
    `${id} was changed by someone else: expected version ${expectedVersion}, found ${device.version}`,
  );
}

function withoutUndefined(change: DeviceUpdate): Partial<DeviceAttributes> {
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
}

interface DeviceServiceStatus {
  readonly device: string;
  readonly version: number;
  readonly disabled: boolean;
  readonly retired: boolean;
}

type StatusFlags = Pick<DeviceServiceStatus, 'disabled' | 'retired'>;

/**
 * Disables a device: ingest rejects all its messages.
 * @param expectedVersion see `updateDevice`
 */
export async function disableDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<DeviceServiceStatus>>> {
  return await setDeviceStatus(stores, actor, { id, expectedVersion }, 'device.disable', ({ retired }) => ({
    disabled: true,
    retired,
  }));
}

/** Retires a device. Its history is retained, and only an erasure frees its id. */
export async function retireDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWriteResult<DeviceServiceStatus>>> {
  return await setDeviceStatus(stores, actor, { id }, 'device.retire', () => ({ disabled: true, retired: true }));
}

/**
 * @param includeRetired whether a retired device may be re-enabled
 * @param expectedVersion see `updateDevice`
 */
export async function enableDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  includeRetired = false,
  expectedVersion?: number,
): Promise<Outcome<RegistryWriteResult<DeviceServiceStatus>>> {
  return await setDeviceStatus(stores, actor, { id, expectedVersion }, 'device.enable', ({ retired }) =>
    retired && !includeRetired ? undefined : { disabled: false, retired: false },
  );
}

/** Restores a retired device, as enabled unless `disabled` is true. Any other device changes only if `disabled` is given. */
export async function restoreDevice(stores: DatabaseStore, actor: Actor, id: string, disabled: boolean | undefined) {
  return await setDeviceStatus(stores, actor, { id }, disabled ? 'device.disable' : 'device.enable', (before) => ({
    disabled: disabled ?? (before.disabled && !before.retired),
    retired: false,
  }));
}

/** @param transition returns the new status, or undefined if the device must stay retired */
async function setDeviceStatus(
  stores: DatabaseStore,
  actor: Actor,
  { id, expectedVersion }: { readonly id: string; readonly expectedVersion?: number | undefined },
  action: AuditAction,
  transition: (before: StatusFlags) => StatusFlags | undefined,
): Promise<Outcome<RegistryWriteResult<DeviceServiceStatus>>> {
  const options: RegistryChangeOptions = { needs: 'operator', revokesAccess: action !== 'device.enable' };
  return await changeRegistry(stores, actor, options, async (client, registryVersion) => {
    const device = await findDeviceAndCheckVersion(client, actor, id, expectedVersion);
    if (!device.ok) return device;
    const before = { disabled: device.value.disabled, retired: device.value.is_retired };
    const after = transition(before);
    if (after === undefined || device.value.is_erasing) return rejectRetiredDevice(device.value);
    const isSame = after.disabled === before.disabled && after.retired === before.retired;
    const result = { device: id, version: device.value.version + (isSame ? 0 : 1), ...after };
    if (isSame) return successResult({ result, audit: [] });
    await client.query(
      `UPDATE devices SET disabled = $2, retired_at = CASE WHEN $3 THEN coalesce(retired_at, now()) END, version = version + 1,
         registry_version = $4 WHERE id = $1`,
      [id, after.disabled, after.retired, registryVersion],
    );
    return successResult({ result, audit: [{ action, subject: deviceAuditSubject(id), before, after }] });
  });
}
