import { streetMapApi } from '../../../contracts/api/endpoints/street-map.ts';
import type { StreetMap } from '../../../contracts/api/street-map.ts';
import type { Actor } from '../../../control/actor.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { loadStreetMap, setStreetMap } from '../../../control/system/street-map/street-map.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { mapOutcome } from '../http/outcomes.ts';
import type { StreetMapPolicy } from './street-map-policy.ts';

export function addStreetMapRoutes(operations: OperationRouter, stores: DatabaseStore, policy: StreetMapPolicy): void {
  const save = (actor: Actor, map: StreetMap | null) =>
    mapOutcome(setStreetMap(stores, actor, map), async (saved) => {
      await policy.reload();
      return { street_map: saved };
    });

  operations.bind(streetMapApi, {
    get: async () => successResult({ street_map: await loadStreetMap(stores.database) }),
    set: ({ actor, body }) => save(actor, body),
    remove: ({ actor }) => save(actor, null),
  });
}
