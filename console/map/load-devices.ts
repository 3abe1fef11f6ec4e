import type { MapDevice } from '../../contracts/api/devices.ts';
import { devicesApi } from '../../contracts/api/endpoints/devices.ts';
import { callApi } from '../api/api.ts';
import { untilIdle } from '../app/idle.ts';

const PAGE_SIZE = 2000;

/**
 * Whether two device lists look the same on the map. The last-seen time is ignored: it is shown only for offline
 * devices, for which it is constant.
 */
export function areMapDevicesEqual(before: readonly MapDevice[] | undefined, after: readonly MapDevice[]): boolean {
  return (
    before?.length === after.length &&
    after.every(({ id, name, state, position }, index) => {
      const known = before[index];
      return (
        known?.id === id &&
        known.name === name &&
        known.state === state &&
        known.position?.coordinates[0] === position?.coordinates[0] &&
        known.position?.coordinates[1] === position?.coordinates[1]
      );
    })
  );
}

/**
 * Loads all pages of map devices.
 * @param onFirstPage receives the first page if more follow, so that a large fleet starts to render early
 */
export async function loadMapDevices(
  signal: AbortSignal,
  onFirstPage?: (devices: readonly MapDevice[]) => void,
): Promise<readonly MapDevice[]> {
  const devices: MapDevice[] = [];
  let after: string | undefined;
  do {
    const page = await callApi(devicesApi.listOnMap, { query: { limit: PAGE_SIZE, after }, signal });
    devices.push(...page.items);
    if (after === undefined && page.next !== null) onFirstPage?.([...devices]);
    // Yield between pages to keep the map responsive.
    if (page.next !== null) await untilIdle();
    after = page.next ?? undefined;
  } while (after !== undefined);
  return devices;
}
