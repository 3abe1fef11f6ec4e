import { z } from 'zod';

/** `operator:<handle>` is what others see of somebody. */
export const handleSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9._-]{0,31}$/, 'has small letters, digits and . _ -, at most 32');

/** Folded, so that one address is one account. Only a message that arrives proves an address. */
export const emailSchema = z
  .string()
  .trim()
  .max(254, 'has at most 254 characters')
  .regex(/^[^\s@<>,;:"()[\]\\]+@[^\s@<>,;:"()[\]\\]+$/, 'is not an e-mail address, such as maria@example.org')
  .transform((email) => email.normalize('NFC').toLowerCase());

const members = {
  name: z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(100, 'has at most 100 characters')
    .regex(/^\P{Cc}*$/u, 'is one line, without control characters'),
  email: emailSchema.nullable(),
  role: z.enum(['viewer', 'operator', 'admin'], 'is one of viewer, operator and admin'),
  /** Null for everywhere, empty for nowhere. */
  zones: z.array(z.string()).max(1000).nullable(),
};

export const newAccountSchema = z.strictObject({
  handle: handleSchema,
  name: members.name.optional(),
  email: members.email.default(null),
  role: members.role.default('viewer'),
  zones: members.zones.default([]),
});
export type NewAccount = z.output<typeof newAccountSchema>;

/** What is left out stays as it is. */
export const accountChangeSchema = z.strictObject({
  name: members.name.optional(),
  email: members.email.optional(),
  role: members.role.optional(),
  zones: members.zones.optional(),
  disabled: z.boolean().optional(),
  language: z.enum(['en', 'es']).nullable().optional(),
  /** For whoever has lost the authenticator and all recovery codes. */
  second_factor: z.literal(false).optional(),
  /** Unlinks the single sign-on identity and ends its sessions. */
  sso: z.literal(false).optional(),
});
export type AccountChange = z.output<typeof accountChangeSchema>;
