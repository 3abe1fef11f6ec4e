import { drillsSchema, type Drill } from '../../contracts/api/drills.ts';
import { ask } from '../api/api.ts';
import { me } from '../api/session.ts';
import { useResource } from '../api/use-resource.ts';

const EVERY_MS = 15_000;

interface Drills {
  readonly running: readonly Drill[];
  /** The one that begins soonest; null for none. */
  readonly next: Drill | null;
}

/** Undefined while that is not known, and for who may not know it. */
export function useDrills(): Drills | undefined {
  const role = me.value?.role;
  const mayKnow = role !== undefined && role !== 'viewer';
  const drills = useResource(
    mayKnow ? 'drills' : undefined,
    (signal) => ask(drillsSchema, '/v1/drills', { signal }),
    EVERY_MS,
  );
  const known = drills.data.value?.items;
  if (known === undefined) return undefined;
  return {
    running: known.filter(({ state }) => state === 'running'),
    // The newest are first.
    next: known.filter(({ state }) => state === 'planned').at(-1) ?? null,
  };
}
