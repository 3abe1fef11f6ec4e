import { z } from 'zod';
import { credential, declareChannelType, readable } from './declaration.ts';
import { apiUrlSchema } from './fields.ts';

const keySchema = z.string().regex(/^[A-Za-z0-9]{30}$/, 'must be 30 letters or digits');

export const pushoverChannel = declareChannelType({
  kind: 'pushover',
  fields: {
    token: credential(keySchema),
    /** Key of a Pushover user or delivery group. */
    user_key: credential(keySchema),
    /** An emergency message rings again at this interval until it is acknowledged or expires. */
    retry_s: readable(z.int('must be a number of seconds').min(30).max(10_800).default(60)),
    expire_s: readable(z.int('must be a number of seconds').min(30).max(10_800).default(1800)),
    /** Acknowledging an emergency message in Pushover acknowledges its alert. */
    replies: readable(z.boolean().optional()),
    api_url: readable(apiUrlSchema),
  },
  destination: ['api_url'],
  apiUrl: 'https://api.pushover.net',
});
