import type { Refusals } from '../../../contracts/api/devices.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DeviceStores } from './contacts.ts';
import { listDeviceRefusals } from './device-refusals.ts';

/** Why ingest has refused a device lately, and how much it has accepted. */
export async function countRefusals(stores: DeviceStores, actor: Actor, id: string): Promise<Outcome<Refusals>> {
  const refusals = await listDeviceRefusals(stores, actor, id);
  if (!refusals.ok) return refusals;
  const contact = (await stores.contacts.read()).find(id);
  return accept({
    items: refusals.value.map(({ code, detail, count, since, last }) => {
      return { code, detail, count, first_at: since, last_at: last };
    }),
    accepted: contact?.packs ?? null,
  });
}
