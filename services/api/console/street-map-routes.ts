import { streetMapResponseSchema, streetMapSchema, type StreetMap } from '../../../contracts/api/street-map.ts';
import type { Actor } from '../../../control/actor.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { loadStreetMap, setStreetMap } from '../../../control/system/street-map/street-map.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { StreetMapPolicy } from './street-map-policy.ts';

const COMMON = { path: '/v1/street-map', tag: 'Platform', reply: streetMapResponseSchema } as const;

export function addStreetMapRoutes(operations: OperationRouter, stores: DatabaseStore, policy: StreetMapPolicy): void {
  const save = async (actor: Actor, map: StreetMap | null) => {
    const saved = await setStreetMap(stores, actor, map);
    if (!saved.ok) return saved;
    await policy.reload();
    return successResult({ street_map: saved.value });
  };

  operations.add({
    ...COMMON,
    method: 'GET',
    summary: 'Get the street map of the console',
    needs: 'viewer',
    scope: 'zone',
    handle: async () => successResult({ street_map: await loadStreetMap(stores.database) }),
  });

  operations.add({
    ...COMMON,
    method: 'PUT',
    summary: 'Set the street map from a raster tile template or a style URL',
    needs: 'admin',
    scope: 'global',
    body: streetMapSchema,
    handle: async ({ actor }, { body }) => await save(actor, body),
  });

  operations.add({
    ...COMMON,
    method: 'DELETE',
    summary: 'Return to the offline map',
    needs: 'admin',
    scope: 'global',
    handle: async ({ actor }) => await save(actor, null),
  });
}
