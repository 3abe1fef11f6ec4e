import type { FastifyReply } from 'fastify';
import { channelsApi, phonesApi } from '../../../contracts/api/endpoints/channels.ts';
import type { Actor } from '../../../control/actor.ts';
import {
  addChannel,
  changeChannel,
  removeChannel,
  rotateWebhookSecret,
  type SavedChannel,
} from '../../../control/notifications/channels/change-channels.ts';
import { findChannel, listChannels } from '../../../control/notifications/channels/list-channels.ts';
import { actAsPhoneOwner, addOwnPhone } from '../../../control/notifications/channels/own-phones.ts';
import { previewMessages, type PreviewStores } from '../../../control/notifications/channels/preview-messages.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen } from '../http/outcomes.ts';
import { withVersionEtag } from '../http/versions.ts';

export function addChannelRoutes(operations: OperationRouter, stores: ChannelStores & PreviewStores): void {
  const withSecret = async (actor: Actor, { id, secret }: SavedChannel, reply: FastifyReply) => {
    const channel = withVersionEtag(reply, await findChannel(stores, actor, id));
    return channel.ok ? successResult({ channel: channel.value, secret }) : channel;
  };

  operations.bind(channelsApi, {
    list: ({ actor, query }) => listChannels(stores, actor, query),
    add: ({ actor, body, once, reply }) =>
      once(async () => {
        const added = await addChannel(stores, actor, body);
        if (!added.ok) return added;
        void reply.header('location', `/v1/channels/${added.value.id}`);
        return await withSecret(actor, added.value, reply);
      }),
    get: ({ actor, params }) => findChannel(stores, actor, params.id),
    update: ({ actor, params: { id }, body, expectedVersion }) =>
      andThen(changeChannel(stores, actor, id, body, expectedVersion), () => findChannel(stores, actor, id)),
    remove: ({ actor, params }) => removeChannel(stores, actor, params.id),
    rotateSecret: ({ actor, params, body, reply }) =>
      andThen(rotateWebhookSecret(stores, actor, params.id, body.overlap_s), (saved) =>
        withSecret(actor, saved, reply),
      ),
    test: ({ actor, params, query }) => sendTestNotification(stores, actor, params.id, undefined, query.earthquake),
    preview: ({ actor, query }) => previewMessages(stores, actor, query),
  });
  operations.bind(phonesApi, {
    add: ({ actor, body, once }) =>
      once(() => andThen(addOwnPhone(stores, actor, body), (id) => findChannel(stores, actor, id))),
    update: ({ actor, params: { id }, body }) =>
      andThen(actAsPhoneOwner(stores, actor, id), (owner) =>
        andThen(changeChannel(stores, owner, id, body), () => findChannel(stores, actor, id)),
      ),
    delete: ({ actor, params: { id } }) =>
      andThen(actAsPhoneOwner(stores, actor, id), (owner) => removeChannel(stores, owner, id)),
    test: ({ actor, params: { id } }) =>
      andThen(actAsPhoneOwner(stores, actor, id), (owner) => sendTestNotification(stores, owner, id)),
  });
}
