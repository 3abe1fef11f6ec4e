import { newChannelSchema } from '../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../contracts/operations/routes.ts';
import { addChannel } from '../../control/notifications/channels/change-channels.ts';
import type { ChannelStores } from '../../control/notifications/channels/stored-channel.ts';
import { addRoute } from '../../control/notifications/routes/change-routes.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';

/** Adds a channel and a route to it, both with this id. */
export async function addRoutedChannel(stores: ChannelStores, id: string, channel: object, route: object = {}) {
  valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse({ id, name: id, ...channel })));
  valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse({ id, channels: [id], ...route })));
}
