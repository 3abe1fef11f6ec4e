import type { DeviceListItem } from '../../../contracts/api/devices.ts';
import { inferFirstContactMs } from '../../../core/telemetry/first-contact.ts';

/** Shows a device as online if its first reading is stored but its presence has not been published yet. */
export function withFirstContact(device: DeviceListItem, readingTimes: readonly string[]): DeviceListItem {
  if (device.state !== 'silent' || device.heard_at !== null) return device;
  const firstMs = inferFirstContactMs(
    readingTimes.map((time) => Date.parse(time)),
    Date.now(),
  );
  return firstMs === undefined ? device : { ...device, state: 'online', heard_at: new Date(firstMs).toISOString() };
}
