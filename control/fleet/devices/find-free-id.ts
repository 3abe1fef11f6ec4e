import { deriveDeviceId } from '../../../core/identity/derive-device-id.ts';
import type { DatabaseStore } from '../../stores.ts';
import { ERASING_DEVICES_SQL } from '../erasure/erased-devices.ts';

/**
 * Derives an id from a name, numbered if a device of any zone, or a retired one, has it. An id that is being erased is
 * not numbered: the caller is told to wait for it.
 */
export async function findFreeDeviceId({ database }: DatabaseStore, name: string): Promise<string> {
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM devices WHERE starts_with(id, $1) AND id NOT IN (${ERASING_DEVICES_SQL})`,
    [deriveDeviceId(name)],
  );
  const taken = new Set(rows.map(({ id }) => id));
  return deriveDeviceId(name, (id) => taken.has(id));
}
