import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { subjectOfDevice, type AuditAction } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type RegistryWrite } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDeviceForUpdate } from './change-device.ts';
import { rejectRetiredDevice } from './stored-device.ts';

export interface DeviceServiceStatus {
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
): Promise<Outcome<RegistryWrite<DeviceServiceStatus>>> {
  return await setDeviceStatus(stores, actor, { id, expectedVersion }, 'device.disable', ({ retired }) => ({
    disabled: true,
    retired,
  }));
}

/** Retires a device. Its history is retained, and its id and keys cannot be reused. */
export async function retireDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<RegistryWrite<DeviceServiceStatus>>> {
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
): Promise<Outcome<RegistryWrite<DeviceServiceStatus>>> {
  return await setDeviceStatus(stores, actor, { id, expectedVersion }, 'device.enable', ({ retired }) =>
    retired && !includeRetired ? undefined : { disabled: false, retired: false },
  );
}

/** @param transition returns the new status, or undefined if the device must stay retired */
async function setDeviceStatus(
  stores: DatabaseStore,
  actor: Actor,
  { id, expectedVersion }: { readonly id: string; readonly expectedVersion?: number | undefined },
  action: AuditAction,
  transition: (before: StatusFlags) => StatusFlags | undefined,
): Promise<Outcome<RegistryWrite<DeviceServiceStatus>>> {
  const rights = { needs: 'operator', takesAway: action !== 'device.enable' } as const;
  return await changeRegistry(stores, actor, rights, async (client, registryVersion) => {
    const device = await findDeviceForUpdate(client, actor, id, expectedVersion);
    if (!device.ok) return device;
    const before = { disabled: device.value.disabled, retired: device.value.is_retired };
    const after = transition(before);
    if (after === undefined) return rejectRetiredDevice(id);
    const isSame = after.disabled === before.disabled && after.retired === before.retired;
    const result = { device: id, version: device.value.version + (isSame ? 0 : 1), ...after };
    if (isSame) return accept({ result, audit: [] });
    await client.query(
      `UPDATE devices SET disabled = $2, retired_at = CASE WHEN $3 THEN coalesce(retired_at, now()) END, version = version + 1,
         registry_version = $4 WHERE id = $1`,
      [id, after.disabled, after.retired, registryVersion],
    );
    return accept({ result, audit: [{ action, subject: subjectOfDevice(id), before, after }] });
  });
}
