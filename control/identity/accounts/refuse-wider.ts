import type { Actor } from '../../actor.ts';
import { refuse, type Refusal } from '../../outcome.ts';
import { coversZones } from '../../zone-scope.ts';

/** Whoever has some zones gives rights in these alone, and changes nothing of those who have more. */
export function refuseWider({ name, zones: own }: Actor, zones: readonly string[] | null): Refusal | undefined {
  if (coversZones(own, zones)) return undefined;
  return refuse('forbidden', `this is outside the zones of ${name}`).error;
}
