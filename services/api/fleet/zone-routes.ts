import { z } from 'zod';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { zonesSchema, zoneWithAreaSchema } from '../../../contracts/api/zones-and-rules.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { findVisibleZone, listVisibleZones } from '../../../control/fleet/zones/visible-zones.ts';
import type { OperationRouter } from '../http/operation.ts';
import { withVersionEtag } from '../http/versions.ts';

const TAG = 'Zones';
export const slugIdParamsSchema = z.object({
  id: z.string().regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'lower case letters, digits and hyphens'),
});

export function addZoneRoutes(operations: OperationRouter, stores: DatabaseStore): void {
  operations.add({
    method: 'GET',
    path: '/v1/zones',
    summary: 'List zones',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    query: pageQuerySchema,
    reply: zonesSchema,
    handle: async ({ actor }, { query }) => {
      const page = await listVisibleZones(stores, actor, query);
      return page.ok ? { ok: true, value: { items: [...page.value.items], next: page.value.next } } : page;
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/zones/:id',
    summary: 'Get a zone with its area',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: zoneWithAreaSchema,
    handle: async ({ actor }, { params: { id }, reply }) => {
      return withVersionEtag(reply, await findVisibleZone(stores, actor, id));
    },
  });
}
