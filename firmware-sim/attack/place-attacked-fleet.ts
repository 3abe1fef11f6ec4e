import type { DevicePlacement } from '../fleet/create-device.ts';
import type { PlannedAttacker } from './plan-attackers.ts';

/** Offshore, far from the legitimate devices, so that attackers' devices do not affect earthquake detection. */
const LOCATION = { lat: 15.5, lon: -101.5 } as const;

/** Places the devices reserved for attackers. They are registered like any other device. */
export function placeAttackedFleet(attackers: readonly PlannedAttacker[]): readonly DevicePlacement[] {
  return attackers.map(({ deviceId }) => ({
    id: deviceId,
    site: `site-${deviceId}`,
    owner: `owner-${deviceId}`,
    ...LOCATION,
  }));
}
