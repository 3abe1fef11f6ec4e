import { systemStatusSchema, type SystemStatus } from '../../contracts/api/platform.ts';
import { callApi } from './api.ts';
import { syncClock } from './clock.ts';

/** Loads the platform status and synchronises the clock with the server. */
export async function loadSystemStatus(signal?: AbortSignal): Promise<SystemStatus> {
  const requestedAt = performance.now();
  const platform = await callApi(systemStatusSchema, '/v1/platform', { signal });
  syncClock(Date.parse(platform.now), performance.now() - requestedAt);
  return platform;
}
