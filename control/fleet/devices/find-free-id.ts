import { deriveDeviceId } from '../../../core/identity/derive-device-id.ts';
import type { DatabaseStore } from '../../stores.ts';

/** Derives an id from a name, numbered if a device of any zone, or a retired one, has it. */
export async function findFreeDeviceId({ database }: DatabaseStore, name: string): Promise<string> {
  const { rows } = await database.query<{ id: string }>('SELECT id FROM devices WHERE starts_with(id, $1)', [
    deriveDeviceId(name),
  ]);
  const taken = new Set(rows.map(({ id }) => id));
  return deriveDeviceId(name, (id) => taken.has(id));
}
