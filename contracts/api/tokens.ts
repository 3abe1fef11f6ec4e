import { z } from 'zod';
import { timestampSchema, namedRefSchema, pageSchemaOf } from './common.ts';

/** `/v1/tokens`: API tokens, sent as `Authorization: Bearer ta_…`. */

export const apiTokenSchema = z.object({
  /** The public part of the token after `ta_`, which identifies it. */
  id: z.string(),
  name: z.string(),
  scopes: z.array(z.string()),
  /** Null for all zones of the owning account. */
  zones: z.array(namedRefSchema).nullable(),
  /** Username of the owning account, whose permissions limit the token. */
  account: z.string(),
  created_at: timestampSchema,
  /** Null if the token never expires. */
  expires_at: timestampSchema.nullable(),
  /** Last use, with one-minute precision. */
  used_at: timestampSchema.nullable(),
});
export type ApiToken = z.infer<typeof apiTokenSchema>;
export const apiTokensSchema = pageSchemaOf(apiTokenSchema);

/** Response of `POST /v1/tokens`. The secret is shown only once. */
export const createdApiTokenSchema = z.object({ token: apiTokenSchema, secret: z.string() });
