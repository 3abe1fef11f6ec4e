import { z } from 'zod';
import { apiUrlSchema, commonChannelFields, recipientListSchema, type ChannelSecretFields } from './fields.ts';

export const telegramChannelSchema = z.strictObject({
  kind: z.literal('telegram'),
  ...commonChannelFields,
  token: z.string().regex(/^\d{1,20}:[\w-]{1,200}$/, 'must be a bot token, such as 123456:ABC-DEF'),
  to: recipientListSchema(
    z.string().regex(/^(?:-?\d{1,20}|@\w{4,32})$/, 'must be a chat id, such as -1001234567890 or @mychannel'),
  ),
  api_url: apiUrlSchema,
});

export const telegramSecretFields = {
  credentials: ['token'],
  sealed: ['to'],
  destination: ['api_url'],
  apiUrl: 'https://api.telegram.org',
} satisfies ChannelSecretFields;
