import type { Actor } from '../../actor.ts';
import { rejectWith, type OperationError } from '../../outcome.ts';
import { coversZones } from '../../zone-scope.ts';

/** A zone-limited actor may grant access only to a subset of their own zones. */
export function checkZonesGrantable(
  { name, zones: own }: Actor,
  zones: readonly string[] | null,
): OperationError | undefined {
  if (coversZones(own, zones)) return undefined;
  return rejectWith('forbidden', `this is outside the zones of ${name}`).error;
}
