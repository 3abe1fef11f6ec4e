import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import {
  addChannelSchema,
  channelSchema,
  channelsSchema,
  channelWithSecretSchema,
  rotateSecretSchema,
  channelTestResponseSchema,
} from '../../../contracts/api/notifications.ts';
import { pageQuerySchema } from '../../../contracts/api/common.ts';
import { channelUpdateSchema } from '../../../contracts/operations/channels.ts';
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
import type { OperationRouter } from '../http/operation.ts';
import type { IdempotencyStore } from '../http/idempotency.ts';
import { readIfMatchVersion, withVersionEtag } from '../http/versions.ts';
import { slugIdParamsSchema } from '../fleet/zone-routes.ts';

const TAG = 'Notifications';

export function addChannelRoutes(
  operations: OperationRouter,
  stores: ChannelStores,
  idempotency: IdempotencyStore,
): void {
  operations.add({
    method: 'GET',
    path: '/v1/channels',
    summary: 'List channels with their status',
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
    summary: 'Add a channel; the secret of a webhook is shown only once',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    body: addChannelSchema,
    reply: channelWithSecretSchema,
    status: 201,
    handle: async ({ actor }, { body, request, reply }) =>
      await idempotency.once(request, reply, actor, async () => {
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
    params: slugIdParamsSchema,
    reply: channelSchema,
    handle: async ({ actor }, { params: { id }, reply }) =>
      withVersionEtag(reply, await findChannel(stores, actor, id)),
  });

  operations.add({
    method: 'PATCH',
    path: '/v1/channels/:id',
    summary: 'Update, disable or enable a channel',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    body: channelUpdateSchema,
    reply: channelSchema,
    handle: async ({ actor }, { params: { id }, body, request, reply }) => {
      const changed = await changeChannel(stores, actor, id, body, readIfMatchVersion(request));
      return changed.ok ? withVersionEtag(reply, await findChannel(stores, actor, id)) : changed;
    },
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/channels/:id',
    summary: 'Remove a channel that no route uses, with its deliveries',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    reply: z.null(),
    status: 204,
    handle: async ({ actor }, { params: { id } }) => await removeChannel(stores, actor, id),
  });

  operations.add({
    method: 'POST',
    path: '/v1/channels/:id/secret',
    summary: 'Rotate the secret of a webhook; requests carry both signatures until the overlap ends',
    tag: TAG,
    needs: 'admin',
    scope: 'zone',
    params: slugIdParamsSchema,
    body: rotateSecretSchema,
    reply: channelWithSecretSchema,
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
    params: slugIdParamsSchema,
    reply: channelTestResponseSchema,
    status: 202,
    handle: async ({ actor }, { params: { id } }) => await sendTestNotification(stores, actor, id),
  });
}

async function withSecret(
  stores: ChannelStores,
  actor: Actor,
  reply: FastifyReply,
  saved: Outcome<SavedChannel>,
): Promise<Outcome<z.output<typeof channelWithSecretSchema>>> {
  if (!saved.ok) return saved;
  const channel = withVersionEtag(reply, await findChannel(stores, actor, saved.value.id));
  void reply.header('cache-control', 'no-store');
  return channel.ok ? { ok: true, value: { channel: channel.value, secret: saved.value.secret } } : channel;
}
