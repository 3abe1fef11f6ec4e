import type { FastifyReply } from 'fastify';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { Actor } from '../../../control/actor.ts';
import { addRoute, changeRoute, removeRoute } from '../../../control/notifications/routes/change-routes.ts';
import {
  countRouteMatches,
  findRoute,
  listRoutes,
  ROUTE_PREVIEW_DAYS,
} from '../../../control/notifications/routes/list-routes.ts';
import { previewRecipientZones } from '../../../control/notifications/routes/route-accounts.ts';
import { findRouteCoverage } from '../../../control/notifications/routes/route-coverage.ts';
import type { StoredRoute } from '../../../control/notifications/routes/stored-route.ts';
import type { Stores } from '../../../control/stores.ts';
import { findRouteWarnings } from '../../../control/system/health/save-warnings.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen } from '../http/outcomes.ts';
import { withVersionEtag } from '../http/versions.ts';

export function addNotificationRoutingRoutes(operations: OperationRouter, stores: Stores): void {
  const describeSaved = async (reply: FastifyReply, actor: Actor, saved: StoredRoute) => {
    const found = withVersionEtag(reply, await findRoute(stores, actor, saved.id));
    return found.ok
      ? successResult({ ...found.value, ...warningsField(await findRouteWarnings(stores, actor, saved)) })
      : found;
  };

  operations.bind(routesApi, {
    list: ({ actor, query }) => listRoutes(stores, actor, query),
    add: ({ actor, body, once, reply }) =>
      once(async () => {
        const added = await addRoute(stores, actor, body);
        if (!added.ok) return added;
        void reply.header('location', `/v1/routes/${added.value.id}`);
        return await describeSaved(reply, actor, added.value);
      }),
    preview: async ({ actor, body, query }) => {
      const draft = { id: '', route: { ...body, all_clear: true }, reach: actor.zones, disabled: false };
      const warnings = await findRouteWarnings(stores, actor, draft, query.language);
      return successResult({
        alerts: await countRouteMatches(stores, actor, body),
        days: ROUTE_PREVIEW_DAYS,
        recipient_zones: await previewRecipientZones(stores.database, draft),
        ...warningsField(warnings),
      });
    },
    coverage: ({ actor, query }) => findRouteCoverage(stores, actor, query),
    get: ({ actor, params }) => findRoute(stores, actor, params.id),
    update: ({ actor, params, body, expectedVersion, reply }) =>
      andThen(changeRoute(stores, actor, params.id, body, expectedVersion), (saved) =>
        describeSaved(reply, actor, saved),
      ),
    delete: ({ actor, params }) => removeRoute(stores, actor, params.id),
  });
}

const warningsField = (warnings: string[]) => (warnings.length === 0 ? {} : { warnings });
