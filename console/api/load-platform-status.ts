import { platformApi } from '../../contracts/api/endpoints/platform.ts';
import type { SystemStatus } from '../../contracts/api/platform.ts';
import { callApi } from './api.ts';
import { syncClock } from './clock.ts';

/** Loads the platform status and synchronises the clock with the server. */
export async function loadSystemStatus(signal?: AbortSignal): Promise<SystemStatus> {
  const requestedAt = performance.now();
  const platform = await callApi(platformApi.getStatus, { signal });
  syncClock(Date.parse(platform.now), performance.now() - requestedAt);
  return platform;
}
