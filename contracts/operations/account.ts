import { z } from 'zod';

/** Public username, shown to others as `operator:<handle>`. */
export const usernameSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9._-]{0,31}$/, 'must be at most 32 lowercase letters, digits or . _ -');

/**
 * Normalised, so that one address maps to one account. The check is loose because only delivery can verify an address.
 */
export const emailSchema = z
  .string()
  .trim()
  .max(254, 'must have at most 254 characters')
  .regex(/^[^\s@<>,;:"()[\]\\]+@[^\s@<>,;:"()[\]\\]+$/, 'is not an email address, such as maria@example.org')
  .transform((email) => email.normalize('NFC').toLowerCase());

const fields = {
  name: z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(100, 'must have at most 100 characters')
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters'),
  email: emailSchema.nullable(),
  role: z.enum(['viewer', 'operator', 'admin'], 'must be one of viewer, operator and admin'),
  /** Null grants all zones; an empty list grants none. */
  zones: z.array(z.string()).max(1000).nullable(),
  /** For a viewer, in place of `zones`: the account gets the zones that the routes which name it need. */
  follows_routes: z.boolean().optional(),
};

export const newAccountSchema = z.strictObject({
  handle: usernameSchema,
  name: fields.name.optional(),
  email: fields.email.default(null),
  role: fields.role.default('viewer'),
  zones: fields.zones.default([]),
  follows_routes: fields.follows_routes,
});
export type NewAccount = z.output<typeof newAccountSchema>;

/** Omitted fields stay unchanged. */
export const accountUpdateSchema = z.strictObject({
  name: fields.name.optional(),
  email: fields.email.optional(),
  role: fields.role.optional(),
  zones: fields.zones.optional(),
  follows_routes: fields.follows_routes,
  disabled: z.boolean().optional(),
  language: z.enum(['en', 'es']).nullable().optional(),
  /** Disables two-factor authentication, for a user who has lost the authenticator and all recovery codes. */
  second_factor: z.literal(false).optional(),
  /** Unlinks the single sign-on identity and ends its sessions. */
  sso: z.literal(false).optional(),
});
export type AccountUpdate = z.output<typeof accountUpdateSchema>;
