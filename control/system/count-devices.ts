import type { SystemStatus } from '../../contracts/api/platform.ts';
import type { Actor } from '../actor.ts';
import type { SnapshotStores } from '../fleet/devices/fleet-snapshots.ts';

/** Counts the devices visible to the actor, by state. */
export async function countDevicesByState(
  { snapshots, contacts }: SnapshotStores,
  actor: Actor,
): Promise<SystemStatus['devices']> {
  const [{ byId: devices }, fleet] = await Promise.all([snapshots.read(actor.zones), contacts.read()]);
  const counts = { total: devices.length, online: 0, late: 0, silent: 0, disabled: 0 };
  for (const device of devices) counts[fleet.stateOf(device)] += 1;
  return counts;
}
