import { z } from 'zod';
import { credential, declareChannelType, readable, sealed } from './declaration.ts';
import { apiUrlSchema, recipientListSchema } from './fields.ts';

export const telegramChannel = declareChannelType({
  kind: 'telegram',
  fields: {
    token: credential(z.string().regex(/^\d{1,20}:[\w-]{1,200}$/, 'must be a bot token, such as 123456:ABC-DEF')),
    to: sealed(
      recipientListSchema(
        z.string().regex(/^(?:-?\d{1,20}|@\w{4,32})$/, 'must be a chat id, such as -1001234567890 or @mychannel'),
      ),
    ),
    /** Messages get an Acknowledge button. Telltale then takes the bot's updates, so no other program can have them. */
    replies: readable(z.boolean().optional()),
    api_url: readable(apiUrlSchema),
  },
  destination: ['api_url'],
  apiUrl: 'https://api.telegram.org',
});
