import { z } from 'zod';
import { apiUrlSchema, commonFields, recipientsOf, type FieldPolicy } from './fields.ts';

export const telegramChannelSchema = z.strictObject({
  kind: z.literal('telegram'),
  ...commonFields,
  token: z.string().regex(/^\d{1,20}:[\w-]{1,200}$/, 'is a bot token, such as 123456:ABC-DEF'),
  to: recipientsOf(
    z.string().regex(/^(?:-?\d{1,20}|@\w{4,32})$/, 'is a chat id, such as -1001234567890 or @mychannel'),
  ),
  api_url: apiUrlSchema,
});

export const telegramPolicy = {
  credentials: ['token'],
  sealed: ['to'],
  destination: ['api_url'],
  apiUrl: 'https://api.telegram.org',
} satisfies FieldPolicy;
