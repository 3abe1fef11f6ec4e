import { signal } from '@preact/signals';
import { callApi } from '../api/api.ts';

export const hasDrills = signal(false);

export async function loadHasDrills(abort: AbortSignal): Promise<void> {
  // Keeps the schemas of drills out of the bundle that every page loads.
  const { drillsApi } = await import('../../contracts/api/endpoints/drills.ts');
  const { items } = await callApi(drillsApi.list, { query: { limit: 1 }, signal: abort });
  hasDrills.value = items.length > 0;
}
