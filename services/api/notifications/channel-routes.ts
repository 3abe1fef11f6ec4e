import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  addChannelSchema,
  channelSchema,
  channelsSchema,
  newChannelReplySchema,
  rotateSecretSchema,
  channelTestSchema,
  type Channel,
} from '../../../contracts/api/notifications.ts';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { channelChangeSchema } from '../../../contracts/operations/channels.ts';
import {
  addChannel,
  changeChannel,
  removeChannel,
  rotateWebhookSecret,
  type SavedChannel,
} from '../../../control/notifications/channels/change-channels.ts';
import { findChannel, listChannels } from '../../../control/notifications/channels/list-channels.ts';
import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import type { Actor } from '../../../control/actor.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { Operations } from '../http/operation.ts';
import type { Replays } from '../http/replays.ts';
import { readVersion, tellVersion } from '../http/versions.ts';
import { namedParams } from '../fleet/zone-routes.ts';

const TAG = 'Notifications';

export function addChannelRoutes(operations: Operations, stores: ChannelStores, replays: Replays): void {
  operations.add({
    method: 'GET',
    path: '/v1/channels',
    summary: 'List channels and whether they work',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    query: pageQuerySchema,
    reply: channelsSchema,
    handle: async ({ actor }, { query }) => await listChannels(stores, actor, query),
  });

  operations.add({
    method: 'POST',
    path: '/v1/channels',
    summary: 'Add a channel; the secret of a webhook is returned only now',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    body: addChannelSchema,
    reply: newChannelReplySchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) =>
      await replays.once(request, reply, actor, async () => {
        const added = await addChannel(stores, actor, body);
        if (added.ok) void reply.header('location', `/v1/channels/${added.value.id}`);
        return await withSecret(stores, actor, reply, added);
      }),
  });

  operations.add({
    method: 'GET',
    path: '/v1/channels/:id',
    summary: 'Get a channel',
    tag: TAG,
    needs: 'operator',
    scope: 'zone',
    params: namedParams,
    reply: channelSchema,
    handle: async ({ actor }, { params: { id }, reply }) => tell(reply, await findChannel(stores, actor, id)),
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/channels/:id',
    summary: 'Change a channel, or switch it off',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: namedParams,
    body: channelChangeSchema,
    reply: channelSchema,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      const changed = await changeChannel(stores, actor, id, body, readVersion(request));
      return changed.ok ? tell(reply, await findChannel(stores, actor, id)) : changed;
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/channels/:id',
    summary: 'Remove a channel that no route uses, with its deliveries',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: namedParams,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await removeChannel(stores, actor, id),
  });

  operations.add({
    method: 'POST',
    path: '/v1/channels/:id/secret',
    summary: 'Make a new secret for a webhook; the old one also signs until the overlap ends',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: namedParams,
    body: rotateSecretSchema,
    reply: newChannelReplySchema,
    handle: async ({ actor }, { params: { id }, body, reply }) =>
      await withSecret(stores, actor, reply, await rotateWebhookSecret(stores, actor, id, body.overlap_s)),
  });

  operations.add({
    method: 'POST',
    path: '/v1/channels/:id/test',
    summary: 'Send a test message; its delivery shows the outcome',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: namedParams,
    reply: channelTestSchema,
    status: 202,
    handle: async ({ actor }, { params: { id } }) => await sendTestNotification(stores, actor, id),
  });
}

function tell(reply: FastifyReply, found: Outcome<Channel>): Outcome<Channel> {
  if (found.ok) tellVersion(reply, found.value.version);
  return found;
}

async function withSecret(
  stores: ChannelStores,
  actor: Actor,
  reply: FastifyReply,
  kept: Outcome<SavedChannel>,
): Promise<Outcome<z.output<typeof newChannelReplySchema>>> {
  if (!kept.ok) return kept;
  const channel = tell(reply, await findChannel(stores, actor, kept.value.id));
  void reply.header('cache-control', 'no-store');
  return channel.ok ? { ok: true, value: { channel: channel.value, secret: kept.value.secret } } : channel;
}
