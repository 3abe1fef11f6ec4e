import { channelUpdateSchema } from '../../operations/channels.ts';
import { newPhoneSchema, phoneUpdateSchema } from '../../operations/own-phone.ts';
import { channelPreviewQuerySchema, channelPreviewSchema } from '../channel-preview.ts';
import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import {
  addChannelSchema,
  channelSchema,
  channelsSchema,
  channelTestQuerySchema,
  channelTestResponseSchema,
  channelWithSecretSchema,
  rotateSecretSchema,
} from '../notifications.ts';
import { slugParams } from './params.ts';

const { operator, admin } = declareEndpoints('Notifications');
const params = slugParams;
const channel = { params, reply: channelSchema, versioned: true } as const;
const withSecret = { reply: channelWithSecretSchema, secret: true } as const;

export const channelsApi = {
  list: operator('GET /v1/channels', 'List channels with their status', {
    query: pageQuerySchema,
    reply: channelsSchema,
  }),
  add: admin('POST /v1/channels', 'Add a channel; the secret of a webhook is shown only once', {
    ...withSecret,
    body: addChannelSchema,
    status: 201,
  }),
  get: operator('GET /v1/channels/:id', 'Get a channel', channel),
  update: admin('PATCH /v1/channels/:id', 'Update, disable or enable a channel', {
    ...channel,
    body: channelUpdateSchema,
  }),
  remove: admin('DELETE /v1/channels/:id', 'Remove a channel that no route uses, with its deliveries', { params }),
  rotateSecret: admin(
    'POST /v1/channels/:id/secret',
    'Rotate the secret of a webhook; requests carry both signatures until the overlap ends',
    { ...withSecret, params, body: rotateSecretSchema },
  ),
  test: admin('POST /v1/channels/:id/test', 'Send a test message; its delivery shows the outcome', {
    params,
    query: channelTestQuerySchema,
    reply: channelTestResponseSchema,
    status: 202,
  }),
  preview: operator('GET /v1/channel-preview', 'Get the messages that a phone shows for the latest alerts', {
    query: channelPreviewQuerySchema,
    reply: channelPreviewSchema,
    shared: true,
  }),
};

const self = declareEndpoints('Notifications', 'self');

export const phonesApi = {
  add: self.operator('POST /v1/me/phones', 'Add your own phone, which gets the alerts of your zones', {
    body: newPhoneSchema,
    reply: channelSchema,
    status: 201,
  }),
  update: self.operator('PATCH /v1/me/phones/:id', 'Update, disable or enable your own phone', {
    params,
    body: phoneUpdateSchema,
    reply: channelSchema,
  }),
  delete: self.operator('DELETE /v1/me/phones/:id', 'Delete your own phone and its route', { params }),
  test: self.operator('POST /v1/me/phones/:id/test', 'Send a test message to your own phone', {
    params,
    reply: channelTestResponseSchema,
    status: 202,
  }),
};
