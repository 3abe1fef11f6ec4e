import type { Device } from '../../contracts/api/devices.ts';
import { devicesApi } from '../../contracts/api/endpoints/devices.ts';
import { devicePathParam } from '../../core/identity/derive-device-id.ts';
import { callApi } from '../api/api.ts';
import { useResource } from '../api/use-resource.ts';

/** Loads a few devices, with one request each. An id stands in for a name that cannot be loaded. */
export function useDevices(ids: readonly string[]) {
  const unique = [...new Set(ids)].toSorted();
  const loaded = useResource(unique.length === 0 ? undefined : unique.join(' '), (signal) =>
    Promise.all(
      unique.map((id) => callApi(devicesApi.get, { params: { id: devicePathParam(id) }, signal }).catch(() => null)),
    ),
  );
  const find = (id: string | undefined): Device | undefined =>
    loaded.data.value?.find((device) => device?.id === id) ?? undefined;
  return { find, nameOf: (id: string): string => find(id)?.name ?? id };
}
