import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { addPlace, changePlace, deletePlace } from '../../../control/alerting/places/change-places.ts';
import {
  findNamedPlace,
  listNamedPlaces,
  listNearbyTowns,
  PlaceDirectory,
  toApiPlace,
} from '../../../control/alerting/places/list-places.ts';
import type { Stores } from '../../../control/stores.ts';
import type { JobService } from '../../../control/system/jobs/job-service.ts';
import { searchPlaces } from '../../../control/alerting/places/search-places.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { whenCommitted } from '../http/outcomes.ts';

export function addPlaceRoutes(operations: OperationRouter, stores: Stores, jobs: JobService): void {
  const places = new PlaceDirectory();
  operations.bind(placesApi, {
    list: ({ actor, query }) => places.list(stores, actor, query),
    search: async ({ actor, query: { q, language } }) => {
      const named = await listNamedPlaces(stores.database, actor);
      return successResult({ items: searchPlaces(q, named[0]?.position, { named, language }) });
    },
    listNearby: ({ query }) => Promise.resolve(successResult({ items: listNearbyTowns(query), next: null })),
    listNamed: async ({ actor }) =>
      successResult({ items: (await listNamedPlaces(stores.database, actor)).map(toApiPlace), next: null }),
    add: ({ actor, body }) => whenCommitted(addPlace(stores, actor, body)),
    update: ({ actor, params, body }) => whenCommitted(changePlace(stores, actor, params.id, body)),
    delete: ({ actor, params }) => whenCommitted(deletePlace(stores, actor, params.id)),
    replay: async ({ actor, params: { id } }) => {
      const place = await findNamedPlace(stores.database, id);
      if (!place.ok) return place;
      return await jobs.start(actor, { kind: 'past-earthquakes', about: id, input: id });
    },
  });
}
