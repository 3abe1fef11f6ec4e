import type { Drill } from '../../contracts/api/drills.ts';
import { drillsApi } from '../../contracts/api/endpoints/drills.ts';
import { mayCall } from '../api/permissions.ts';
import { useApi } from '../api/use-api.ts';

const REFRESH_INTERVAL_MS = 15_000;

interface Drills {
  readonly running: readonly Drill[];
  readonly next: Drill | null;
}

/** Polls the running and next drills; undefined while loading, and for viewers, who may not list drills. */
export function useCurrentAndNextDrill(): Drills | undefined {
  const drills = useApi(drillsApi.list, { enabled: mayCall(drillsApi.list), intervalMs: REFRESH_INTERVAL_MS });
  const items = drills.data.value?.items;
  if (items === undefined) return undefined;
  return {
    running: items.filter(({ state }) => state === 'running'),
    // The API lists drills newest first.
    next: items.filter(({ state }) => state === 'planned').at(-1) ?? null,
  };
}
