import { z } from 'zod';
import { accountUpdateSchema, newAccountSchema } from '../../operations/account.ts';
import { pageQuerySchema } from '../common.ts';
import { declareEndpoints } from '../endpoint.ts';
import { accountSchema, accountsSchema, signInLinkSchema } from '../sessions.ts';
import { handleParams } from './params.ts';

const { viewer, admin } = declareEndpoints('Accounts');
const params = handleParams;
const account = { reply: accountSchema, versioned: true } as const;

export const accountsApi = {
  list: admin('GET /v1/accounts', 'List accounts', { query: pageQuerySchema, reply: accountsSchema }),
  add: admin('POST /v1/accounts', 'Add an account; POST /v1/accounts/{handle}/links creates its sign-in link', {
    ...account,
    body: newAccountSchema,
    status: 201,
  }),
  get: viewer('GET /v1/accounts/:handle', 'Get an account', { ...account, params }),
  update: admin(
    'PATCH /v1/accounts/:handle',
    'Change the name, email address, role or zones of an account, or disable it',
    { ...account, params, body: accountUpdateSchema },
  ),
  createLink: admin(
    'POST /v1/accounts/:handle/links',
    'Create a one-time sign-in link, valid for an hour; with `purpose=reset` it asks for a new password',
    {
      params,
      query: z.object({ purpose: z.enum(['sign-in', 'reset']).default('sign-in') }),
      reply: signInLinkSchema,
      status: 201,
      secret: true,
    },
  ),
};
