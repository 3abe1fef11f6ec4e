import type { Actor } from '../../actor.ts';
import { rejectWith, type OperationError } from '../../outcome.ts';
import { coversZones } from '../../zone-scope.ts';

/** Whoever has some zones gives rights in these alone, and changes nothing of those who have more. */
export function refuseWider({ name, zones: own }: Actor, zones: readonly string[] | null): OperationError | undefined {
  if (coversZones(own, zones)) return undefined;
  return rejectWith('forbidden', `this is outside the zones of ${name}`).error;
}
