import { deliveriesApi, pushApi } from '../../../contracts/api/endpoints/deliveries.ts';
import {
  addPushTarget,
  listOwnPushSubscriptions,
  removePushTarget,
} from '../../../control/notifications/channels/push-subscriptions.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { findDelivery, listDeliveries, resendDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import { listNotices } from '../../../control/notifications/deliveries/list-notices.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen } from '../http/outcomes.ts';

export function addDeliveryRoutes(operations: OperationRouter, stores: ChannelStores & Stores): void {
  operations.bind(deliveriesApi, {
    list: ({ actor, query }) => listDeliveries(stores, actor, query),
    get: ({ actor, params }) => findDelivery(stores, actor, params.id),
    listNotices: ({ actor, params }) => listNotices(stores, actor, params.id),
    resend: ({ actor, params: { id } }) =>
      andThen(resendDelivery(stores, actor, id), () => findDelivery(stores, actor, id)),
  });

  operations.bind(pushApi, {
    list: ({ actor }) => listOwnPushSubscriptions(stores, actor),
    add: ({ actor, body }) => addPushTarget(stores, actor, body),
    delete: ({ actor, params }) => removePushTarget(stores, actor, params.id),
  });
}
