import { z } from 'zod';
import { timestampSchema } from '../api/common.ts';

/** API token scopes, each including the previous one. A token never has more permissions than its account. */
export const API_TOKEN_SCOPES = ['read', 'operate', 'administer'] as const;

/** The role that an account needs for a token of each scope. */
export const ROLE_OF_TOKEN_SCOPE = { read: 'viewer', operate: 'operator', administer: 'admin' } as const;

export const newApiTokenSchema = z.strictObject({
  name: z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(100, 'must have at most 100 characters')
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters'),
  scopes: z
    .array(z.enum(API_TOKEN_SCOPES, 'must be one of read, operate and administer'))
    .min(1, 'must be one of read, operate and administer')
    .max(3)
    .default(['read']),
  /** Null for all zones of the owning account. */
  zones: z.array(z.string()).max(1000).nullable().default(null),
  /** Null if the token never expires. */
  expires_at: timestampSchema.nullable().default(null),
  /** Username of the owner; defaults to the caller. Only admins can create tokens for others. */
  account: z.string().max(64).optional(),
});
export type NewApiToken = z.output<typeof newApiTokenSchema>;
