import { z } from 'zod';
import { textLineSchema } from './channel-types/fields.ts';
import { telegramChannel } from './channel-types/telegram.ts';
import { webhookChannel } from './channel-types/webhook.ts';
import { notificationRouteSchema } from './routes.ts';

/** A further path or a query would let an operator call other things on an allowed private server, such as a relay. */
const TOPIC_URL = /^https?:\/\/[^/?#\\]+\/[\w-]{1,64}$/i;

const { url, replies } = webhookChannel.fields;
const { token, to } = telegramChannel.fields;
const common = { name: textLineSchema(100), replies: replies.schema };
const ntfy = {
  url: url.schema.regex(TOPIC_URL, 'must be an ntfy server followed by a topic, such as https://ntfy.sh/my-topic'),
};
const telegram = { token: token.schema, to: to.schema };
const { language, time_zone: timeZone } = notificationRouteSchema.shape;
const locale = { language, time_zone: timeZone };

export const newPhoneSchema = z.discriminatedUnion(
  'app',
  [
    z.strictObject({ app: z.literal('ntfy'), ...common, ...locale, ...ntfy }),
    z.strictObject({ app: z.literal('telegram'), ...common, ...locale, ...telegram }),
  ],
  'must be ntfy or telegram',
);
export type NewPhone = z.output<typeof newPhoneSchema>;

export const phoneUpdateSchema = z.strictObject({ ...common, ...ntfy, ...telegram, disabled: z.boolean() }).partial();
