import { declareEndpoints } from '../endpoint.ts';
import { packIngestResultSchema, sendPackSchema } from '../packs.ts';

const { operator } = declareEndpoints('Devices');

export const packsApi = {
  send: operator('POST /v1/packs', 'Send readings from a phone that measures in the browser', {
    body: sendPackSchema,
    reply: packIngestResultSchema,
  }),
};
