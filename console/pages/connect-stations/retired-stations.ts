import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { callApi } from '../../api/api.ts';

/** The suffix that adoption adds to `NET.STA` if another gateway already has the station. */
const GATEWAY_SUFFIX = /-.*/;

/** Device ids by `NET.STA`. */
export type RetiredStations = ReadonlyMap<string, string>;

export async function loadRetiredStations(signal?: AbortSignal): Promise<RetiredStations> {
  const retired = new Map<string, string>();
  let after: string | undefined;
  do {
    const page = await callApi(devicesApi.list, {
      query: { retired: true, limit: 200, after },
      ...(signal && { signal }),
    });
    for (const { id } of page.items) retired.set(id.replace(GATEWAY_SUFFIX, ''), id);
    after = page.next ?? undefined;
  } while (after !== undefined);
  return retired;
}
