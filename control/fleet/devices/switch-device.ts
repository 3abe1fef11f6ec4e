import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { subjectOfDevice, type AuditAction } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type Written } from '../../change-registry.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDevice } from './change-device.ts';
import { refuseRetired } from './stored-device.ts';

export interface DeviceStanding {
  readonly device: string;
  readonly version: number;
  readonly disabled: boolean;
  readonly retired: boolean;
}

type Standing = Pick<DeviceStanding, 'disabled' | 'retired'>;

/** Refuses all that it sends. @param seen as of `changeDevice` */
export async function disableDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  seen?: number,
): Promise<Outcome<Written<DeviceStanding>>> {
  return await switchDevice(stores, actor, { id, seen }, 'device.disable', ({ retired }) => ({
    disabled: true,
    retired,
  }));
}

/** Out of service for good: its history stays, and its id and its keys are not given out again. */
export async function retireDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
): Promise<Outcome<Written<DeviceStanding>>> {
  return await switchDevice(stores, actor, { id }, 'device.retire', () => ({ disabled: true, retired: true }));
}

/**
 * @param evenRetired whether one that is retired is meant
 * @param seen as of `changeDevice`
 */
export async function enableDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  evenRetired = false,
  seen?: number,
): Promise<Outcome<Written<DeviceStanding>>> {
  return await switchDevice(stores, actor, { id, seen }, 'device.enable', ({ retired }) =>
    retired && !evenRetired ? undefined : { disabled: false, retired: false },
  );
}

/** @param decide undefined for a device that stays retired */
async function switchDevice(
  stores: DatabaseStore,
  actor: Actor,
  { id, seen }: { readonly id: string; readonly seen?: number | undefined },
  action: AuditAction,
  decide: (before: Standing) => Standing | undefined,
): Promise<Outcome<Written<DeviceStanding>>> {
  const rights = { needs: 'operator', takesAway: action !== 'device.enable' } as const;
  return await changeRegistry(stores, actor, rights, async (client, registryVersion) => {
    const device = await findDevice(client, actor, id, seen);
    if (!device.ok) return device;
    const before = { disabled: device.value.disabled, retired: device.value.is_retired };
    const after = decide(before);
    if (after === undefined) return refuseRetired(id);
    const isSame = after.disabled === before.disabled && after.retired === before.retired;
    const result = { device: id, version: device.value.version + (isSame ? 0 : 1), ...after };
    if (isSame) return accept({ result, facts: [] });
    await client.query(
      `UPDATE devices SET disabled = $2, retired_at = CASE WHEN $3 THEN coalesce(retired_at, now()) END, version = version + 1,
         registry_version = $4 WHERE id = $1`,
      [id, after.disabled, after.retired, registryVersion],
    );
    return accept({ result, facts: [{ action, subject: subjectOfDevice(id), before, after }] });
  });
}
