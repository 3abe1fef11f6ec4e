import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { placeSchema, placesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { placeInputSchema } from '../../../contracts/operations/places.ts';
import { addPlace, changePlace, deletePlace } from '../../../control/alerting/places/change-places.ts';
import { PlaceDirectory, toApiPlace, listNamedPlaces } from '../../../control/alerting/places/list-places.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { slugIdParamsSchema } from '../fleet/zone-routes.ts';

export function addPlaceRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  const places = new PlaceDirectory();
  operations.add({
    method: 'GET',
    path: '/v1/places',
    summary: 'List named places, then the towns around your devices, largest first',
    tag: 'Places',
    needs: 'viewer',
    scope: 'zone',
    query: pageQuerySchema,
    reply: placesSchema,
    handle: async ({ actor }, { query }) => {
      const page = await places.list(stores, actor, query);
      return page.ok ? { ok: true, value: { items: [...page.value.items], next: page.value.next } } : page;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/named-places',
    summary: 'List the named places in your zones',
    tag: 'Places',
    needs: 'viewer',
    scope: 'zone',
    reply: placesSchema,
    handle: async ({ actor }) =>
      successResult({ items: (await listNamedPlaces(stores.database, actor)).map(toApiPlace), next: null }),
  });

  operations.add({
    method: 'POST',
    path: '/v1/named-places',
    summary: 'Add a named place, which earthquake warnings list first',
    tag: 'Places',
    needs: 'operator',
    scope: 'global',
    body: placeInputSchema,
    status: 201,
    reply: placeSchema,
    handle: async ({ actor }, { body }) => {
      const written = await addPlace(stores, actor, body);
      return written.ok ? successResult(written.value.result) : written;
    },
  });

  operations.add({
    method: 'PUT',
    path: '/v1/named-places/:id',
    summary: 'Rename or move a named place',
    tag: 'Places',
    needs: 'operator',
    scope: 'global',
    params: slugIdParamsSchema,
    body: placeInputSchema,
    reply: placeSchema,
    handle: async ({ actor }, { params, body }) => {
      const written = await changePlace(stores, actor, params.id, body);
      return written.ok ? successResult(written.value.result) : written;
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/named-places/:id',
    summary: 'Delete a named place',
    tag: 'Places',
    needs: 'operator',
    scope: 'global',
    params: slugIdParamsSchema,
    reply: placeSchema,
    handle: async ({ actor }, { params }) => {
      const written = await deletePlace(stores, actor, params.id);
      return written.ok ? successResult(written.value.result) : written;
    },
  });
}
