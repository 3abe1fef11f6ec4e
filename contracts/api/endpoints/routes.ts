import { newRouteSchema, notificationRouteSchema } from '../../operations/routes.ts';
import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { healthQuerySchema } from '../health.ts';
import {
  routeCoverageQuerySchema,
  routeCoverageSchema,
  routeListItemSchema,
  routePreviewSchema,
  routesSchema,
  savedRouteSchema,
  updateRouteSchema,
} from '../notifications.ts';
import { slugParams } from './params.ts';

const { operator, admin } = declareEndpoints('Notifications');
const params = slugParams;

export const routesApi = {
  list: operator('GET /v1/routes', 'List notification routes', { query: pageQuerySchema, reply: routesSchema }),
  add: admin('POST /v1/routes', 'Add a notification route', {
    body: newRouteSchema,
    reply: savedRouteSchema,
    status: 201,
  }),
  preview: operator('POST /v1/routes/preview', 'Count the recent alerts that a route would match', {
    query: healthQuerySchema,
    body: notificationRouteSchema,
    reply: routePreviewSchema,
  }),
  coverage: operator(
    'GET /v1/route-coverage',
    'Get the hours in which each route notifies, and in which nobody is notified',
    {
      query: routeCoverageQuerySchema,
      reply: routeCoverageSchema,
    },
  ),
  get: operator('GET /v1/routes/:id', 'Get a notification route', {
    params,
    reply: routeListItemSchema,
    versioned: true,
  }),
  update: admin('PATCH /v1/routes/:id', 'Update, disable or enable a notification route', {
    params,
    body: updateRouteSchema,
    reply: savedRouteSchema,
  }),
  delete: admin('DELETE /v1/routes/:id', 'Delete a notification route; its pending notifications are not sent', {
    params,
  }),
};
