import { networkAccessApi } from '../../contracts/api/endpoints/network-access.ts';
import { isLoopback } from '../format/public-address.ts';
import { mayCall } from './permissions.ts';
import { useApi } from './use-api.ts';

/** The console's address for other people. An admin's own tab may stay on loopback after LAN access has opened. */
export function useSharedOrigin(): string {
  const enabled = isLoopback(location.hostname) && mayCall(networkAccessApi.get);
  return useApi(networkAccessApi.get, { enabled }).data.value?.url ?? location.origin;
}
