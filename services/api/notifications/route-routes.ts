import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  updateRouteSchema,
  routeListItemSchema,
  routePreviewSchema,
  routesSchema,
  savedRouteSchema,
} from '../../../contracts/api/notifications.ts';
import { healthQuerySchema } from '../../../contracts/api/health.ts';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { newRouteSchema, notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { Actor } from '../../../control/actor.ts';
import { findRouteWarnings } from '../../../control/system/health/save-warnings.ts';
import { addRoute, changeRoute, removeRoute } from '../../../control/notifications/routes/change-routes.ts';
import {
  findRoute,
  listRoutes,
  ROUTE_PREVIEW_DAYS,
  countRouteMatches,
} from '../../../control/notifications/routes/list-routes.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';
import { readIfMatchVersion, withVersionEtag } from '../http/versions.ts';
import { slugIdParamsSchema } from '../fleet/zone-routes.ts';

const TAG = 'Notifications';

export function addNotificationRoutingRoutes(
  operations: OperationRouter,
  stores: DatabaseStore,
  idempotency: IdempotencyStore,
): void {
  const describeSaved = async (reply: FastifyReply, actor: Actor, saved: StoredRoute) => {
    const found = withVersionEtag(reply, await findRoute(stores, actor, saved.id));
    return found.ok
      ? successResult({ ...found.value, ...warningsField(await findRouteWarnings(stores, actor, saved)) })
      : found;
  };

  operations.add({
    method: 'GET',
    path: '/v1/routes',
    summary: 'List notification routes',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    query: pageQuerySchema,
    reply: routesSchema,
    handle: async ({ actor }, { query }) => await listRoutes(stores, actor, query),
  });

  operations.add({
    method: 'POST',
    path: '/v1/routes',
    summary: 'Add a notification route',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    body: newRouteSchema,
    reply: savedRouteSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) =>
      await idempotency.once(request, reply, actor, async () => {
        const added = await addRoute(stores, actor, body);
        if (!added.ok) return added;
        void reply.header('location', `/v1/routes/${added.value.id}`);
        return await describeSaved(reply, actor, added.value);
      }),
  });

  operations.add({
    method: 'POST',
    path: '/v1/routes/preview',
    summary: 'Count the recent alerts that a route would match',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    body: notificationRouteSchema,
    query: healthQuerySchema,
    reply: routePreviewSchema,
    handle: async ({ actor }, { body, query }) => {
      const draft = { id: '', route: { ...body, all_clear: true }, reach: actor.zones, disabled: false };
      const warnings = await findRouteWarnings(stores, actor, draft, query.language);
      return successResult({
        alerts: await countRouteMatches(stores, actor, body),
        days: ROUTE_PREVIEW_DAYS,
        ...warningsField(warnings),
      });
    },
  });

  operations.add({
    method: 'GET',
    path: '/v1/routes/:id',
    summary: 'Get a notification route',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: routeListItemSchema,
    handle: async ({ actor }, { params: { id }, reply }) => withVersionEtag(reply, await findRoute(stores, actor, id)),
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/routes/:id',
    summary: 'Update, disable or enable a notification route',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    body: updateRouteSchema,
    reply: savedRouteSchema,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      const changed = await changeRoute(stores, actor, id, body, readIfMatchVersion(request));
      return changed.ok ? await describeSaved(reply, actor, changed.value) : changed;
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/routes/:id',
    summary: 'Delete a notification route; its pending notifications are not sent',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await removeRoute(stores, actor, id),
  });
}

const warningsField = (warnings: string[]) => (warnings.length === 0 ? {} : { warnings });
