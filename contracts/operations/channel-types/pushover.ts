import { z } from 'zod';
import { apiUrlSchema, commonChannelFields, type ChannelSecretFields } from './fields.ts';

const keySchema = z.string().regex(/^[A-Za-z0-9]{30}$/, 'must be 30 letters or digits');

export const pushoverChannelSchema = z.strictObject({
  kind: z.literal('pushover'),
  ...commonChannelFields,
  token: keySchema,
  /** Key of a Pushover user or delivery group. */
  user_key: keySchema,
  /** An emergency message rings again at this interval until it is acknowledged or expires. */
  retry_s: z.int('must be a number of seconds').min(30).max(10_800).default(60),
  expire_s: z.int('must be a number of seconds').min(30).max(10_800).default(1800),
  api_url: apiUrlSchema,
});

export const pushoverSecretFields = {
  credentials: ['token', 'user_key'],
  sealed: [],
  destination: ['api_url'],
  apiUrl: 'https://api.pushover.net',
} satisfies ChannelSecretFields;
