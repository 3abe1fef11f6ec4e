import type { DeviceRejections } from '../../../contracts/api/devices.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DeviceStores } from './presence.ts';
import { listDeviceRejections } from './device-rejections.ts';

/** Returns a device's recent ingest rejections and its number of accepted messages. */
export async function countDeviceRejections(
  stores: DeviceStores,
  actor: Actor,
  id: string,
): Promise<Outcome<DeviceRejections>> {
  const rejections = await listDeviceRejections(stores, actor, id);
  if (!rejections.ok) return rejections;
  const contact = (await stores.contacts.read()).find(id);
  return accept({
    items: rejections.value.map(({ code, detail, count, since, last }) => {
      return { code, detail, count, first_at: since, last_at: last };
    }),
    accepted: contact?.packs ?? null,
  });
}
