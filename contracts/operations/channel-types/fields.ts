import { z } from 'zod';

export const slugSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'must be at most 64 lowercase letters, digits or -');

export const textLineSchema = (maxLength: number) =>
  z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(maxLength, `must have at most ${maxLength} characters`)
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters');

/** Delivery limits. Null or absent means the default of the channel type. */
export const deliveryLimitFields = {
  /** Maximum concurrent sends across all notifiers. */
  concurrency: z.int('must be an integer').min(1).max(200).nullish(),
  rate_per_minute: z.int('must be an integer').min(1).max(100_000).nullish(),
};

/** The settings that every type has. They are stored in plain text. */
export const commonSettingFields = {
  ...deliveryLimitFields,
  /** Whether health notices go through the channel. Null or absent: only if it reaches admins anyway. */
  health_notices: z.boolean().nullish(),
};

export const commonChannelFields = {
  /** Derived from the name by default. */
  id: slugSchema.optional(),
  name: textLineSchema(100),
  ...commonSettingFields,
};

const ESCAPE_HINT = '; in a password, write #, / and ? as %23, %2F and %3F';

export const httpUrlSchema = z
  .url({
    protocol: /^https?$/,
    error: ({ input }) => `must be an http:// or https:// URL${/^https?:.*@/i.test(String(input)) ? ESCAPE_HINT : ''}`,
  })
  .max(2000, 'must have at most 2000 characters');

/** For URLs that operators can read back, so they must hold no secret. */
export const urlWithoutCredentialsSchema = httpUrlSchema.refine((text) => {
  if (!URL.canParse(text)) return true;
  const { username, password, search, hash } = new URL(text);
  return `${username}${password}${search}${hash}` === '';
}, 'must not have a user, password, query or fragment');

/** Overrides the provider's API URL, for another region or a gateway. */
export const apiUrlSchema = urlWithoutCredentialsSchema.nullish();

export const accessTokenSchema = z.string().regex(/^[\x21-\x7e]{1,1000}$/, 'must not contain spaces');

/** PEM certificates to trust instead of the system's certificate authorities. */
export const caCertificateSchema = z
  .string()
  .trim()
  .max(20_000, 'must have at most 20000 characters')
  .regex(
    /^(?:-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----\s*)+$/,
    'must be one or more certificates in PEM format',
  )
  .nullish();

export const recipientListSchema = (recipient: z.ZodString) =>
  z.array(recipient).min(1, 'must have at least one recipient').max(20, 'must have at most 20 recipients');

export const userSchema = textLineSchema(254).nullable().default(null);
export const passwordSchema = z.string().min(1).max(1000).nullable().default(null);
