import { z } from 'zod';
import { newApiTokenSchema } from '../../operations/tokens.ts';
import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { apiTokensSchema, createdApiTokenSchema } from '../tokens.ts';

const { viewer } = declareEndpoints('Tokens');
const params = z.object({
  id: z.string().regex(/^[0-9A-Za-z]{12}$/, 'must be the part of a token between its underscores'),
});

export const tokensApi = {
  list: viewer('GET /v1/tokens', 'List your API tokens; admins also see those of the accounts they manage', {
    query: pageQuerySchema,
    reply: apiTokensSchema,
  }),
  add: viewer('POST /v1/tokens', 'Create an API token; its secret is shown only once', {
    body: newApiTokenSchema,
    reply: createdApiTokenSchema,
    status: 201,
    secret: true,
  }),
  revoke: viewer('DELETE /v1/tokens/:id', 'Revoke an API token', { params }),
};
