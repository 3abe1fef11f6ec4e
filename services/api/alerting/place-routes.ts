import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { addPlace, changePlace, deletePlace } from '../../../control/alerting/places/change-places.ts';
import { listNamedPlaces, PlaceDirectory, toApiPlace } from '../../../control/alerting/places/list-places.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { whenCommitted } from '../http/outcomes.ts';

export function addPlaceRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  const places = new PlaceDirectory();
  operations.bind(placesApi, {
    list: ({ actor, query }) => places.list(stores, actor, query),
    listNamed: async ({ actor }) =>
      successResult({ items: (await listNamedPlaces(stores.database, actor)).map(toApiPlace), next: null }),
    add: ({ actor, body }) => whenCommitted(addPlace(stores, actor, body)),
    update: ({ actor, params, body }) => whenCommitted(changePlace(stores, actor, params.id, body)),
    delete: ({ actor, params }) => whenCommitted(deletePlace(stores, actor, params.id)),
  });
}
