import { z } from 'zod';
import {
  apiUrlSchema,
  commonChannelFields,
  recipientListSchema,
  accessTokenSchema,
  type ChannelSecretFields,
} from './fields.ts';

export const twilioChannelSchema = z.strictObject({
  kind: z.literal('twilio'),
  ...commonChannelFields,
  account_sid: z.string().regex(/^AC[0-9a-fA-F]{32}$/, 'must be AC and 32 hexadecimal digits'),
  token: accessTokenSchema,
  from: z
    .string()
    .regex(
      /^(?:\+[1-9]\d{6,14}|MG[0-9a-fA-F]{32}|[A-Za-z0-9 ]{1,11})$/,
      'must be a phone number such as +15005550006, a sender id, or a messaging service SID',
    ),
  to: recipientListSchema(
    z.string().regex(/^\+[1-9]\d{6,14}$/, 'must be a phone number in E.164 format, such as +525512345678'),
  ),
  api_url: apiUrlSchema,
});

export const twilioSecretFields = {
  credentials: ['token'],
  sealed: ['to'],
  destination: ['api_url'],
  apiUrl: 'https://api.twilio.com',
} satisfies ChannelSecretFields;
