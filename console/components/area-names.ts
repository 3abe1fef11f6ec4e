import type { DeviceListItem } from '../../contracts/api/devices.ts';

/** The names of a device's zones, without its site. */
export function formatAreaNames({ zones, site_id: siteId }: Pick<DeviceListItem, 'zones' | 'site_id'>): string {
  return zones
    .filter(({ id }) => id !== siteId)
    .map(({ name }) => name)
    .join(', ');
}
