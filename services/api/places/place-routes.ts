import { pageQuerySchema } from '../../../contracts/api/parts.ts';
import { placesSchema } from '../../../contracts/api/zones-and-rules.ts';
import { Places } from '../../../control/places/list-places.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { Operations } from '../http/operation.ts';

export function addPlaceRoutes(operations: Operations, stores: DatabaseStore): void {
  const places = new Places();
  operations.add({
    method: 'GET',
    path: '/v1/places',
    summary: 'List towns around your devices, largest first',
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
}
