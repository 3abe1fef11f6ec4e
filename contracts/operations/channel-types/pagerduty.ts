import { z } from 'zod';
import { apiUrlSchema, commonChannelFields, type ChannelSecretFields } from './fields.ts';

export const pagerdutyChannelSchema = z.strictObject({
  kind: z.literal('pagerduty'),
  ...commonChannelFields,
  /** The integration key of an Events API v2 integration. */
  routing_key: z.string().regex(/^[A-Za-z0-9]{32}$/, 'must be 32 letters or digits'),
  api_url: apiUrlSchema,
});

export const pagerdutySecretFields = {
  credentials: ['routing_key'],
  sealed: [],
  destination: ['api_url'],
  apiUrl: 'https://events.pagerduty.com',
} satisfies ChannelSecretFields;
