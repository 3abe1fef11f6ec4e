import { z } from 'zod';
import { credential, declareChannelType, readable } from './declaration.ts';
import { apiUrlSchema } from './fields.ts';

export const pagerdutyChannel = declareChannelType({
  kind: 'pagerduty',
  fields: {
    /** The integration key of an Events API v2 integration. */
    routing_key: credential(z.string().regex(/^[A-Za-z0-9]{32}$/, 'must be 32 letters or digits')),
    api_url: readable(apiUrlSchema),
  },
  destination: ['api_url'],
  apiUrl: 'https://events.pagerduty.com',
});
