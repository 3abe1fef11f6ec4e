import type { FastifyRequest } from 'fastify';
import type { Stores } from '../../../control/stores.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import type { Operations } from '../http/operation.ts';
import { IdempotencyStore } from '../http/idempotency.ts';
import { addAccountEmailRoutes } from './account-email-routes.ts';
import { addChannelRoutes } from './channel-routes.ts';
import { addDeliveryRoutes } from './delivery-routes.ts';
import { addDrillRoutes } from './drill-routes.ts';
import { addRouteRoutes } from './route-routes.ts';

/** Registers the endpoints for channels, notification routes, deliveries, drills and account emails. */
export function addNotificationRoutes(
  operations: Operations,
  stores: ChannelStores & Stores,
  addressOf: (request: FastifyRequest) => string | null,
): void {
  const idempotency = new IdempotencyStore(stores.redis, stores.keyRing);
  addChannelRoutes(operations, stores, idempotency);
  addRouteRoutes(operations, stores, idempotency);
  addDeliveryRoutes(operations, stores);
  addDrillRoutes(operations, stores, { idempotency, addressOf });
  addAccountEmailRoutes(operations, stores);
}
