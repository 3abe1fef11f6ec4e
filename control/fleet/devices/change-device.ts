import type { PoolClient } from 'pg';
import type { DeviceChange } from '../../../contracts/operations/device.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { compareMembers, subjectOfDevice } from '../../security/audit/audit-entry.ts';
import { changeRegistry, type Written } from '../../change-registry.ts';
import { refuse, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { factsOf, loadStoredDevices, noSuchDevice, type DeviceFacts, type StoredDevice } from './stored-device.ts';
import { refuseOutside, updateDevices } from './write-devices.ts';

export interface ChangedDevice extends DeviceFacts {
  readonly device: string;
  readonly report_interval_s: number | null;
  /** To be named by whoever changes it next. */
  readonly version: number;
}

/**
 * Describes a device otherwise; what is undefined stays.
 *
 * @param seen the version that the actor has seen: refused when somebody has changed it since. Undefined: whatever it is
 */
export async function changeDevice(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  change: DeviceChange,
  seen?: number,
): Promise<Outcome<Written<ChangedDevice>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, registryVersion) => {
    const before = await findDevice(client, actor, id, seen);
    if (!before.ok) return before;
    const { reports_position: reports, class: kind } = before.value;
    if (change.lat !== undefined && reports && (change.class ?? kind) === 'mobile') {
      const detail = `${id} tells its position by itself`;
      return refuse('schema-invalid', detail, [{ pointer: '/lat', detail: `cannot be given: ${detail}` }]);
    }
    const known = { ...factsOf(before.value), report_interval_s: before.value.report_interval_s };
    const after = { ...known, ...withoutUndefined(change) };
    const compared = compareMembers(known, after);
    const result = { device: id, ...after, version: before.value.version + (compared === undefined ? 0 : 1) };
    if (compared === undefined) return accept({ result, facts: [] });
    await updateDevices(client, [{ device: id, ...after }], registryVersion);
    await client.query('UPDATE devices SET report_interval_s = $2 WHERE id = $1', [id, after.report_interval_s]);
    const outside = await refuseOutside(client, actor, [id]);
    if (outside !== undefined) return { ok: false, error: outside };
    return accept({ result, facts: [{ action: 'device.change', subject: subjectOfDevice(id), ...compared }] });
  });
}

/** One that the actor may change. */
export async function findDevice(
  client: PoolClient,
  actor: Actor,
  id: string,
  seen?: number,
): Promise<Outcome<StoredDevice>> {
  const device = (await loadStoredDevices(client, actor, [id])).get(id);
  if (device?.is_seen !== true) return noSuchDevice(id);
  if (seen === undefined || seen === device.version) return accept(device);
  return refuse(
    'version-mismatch',
    `${id} was changed by somebody else: version ${seen} was seen, and it is ${device.version}`,
  );
}

function withoutUndefined(change: DeviceChange): Partial<DeviceFacts> {
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
}
