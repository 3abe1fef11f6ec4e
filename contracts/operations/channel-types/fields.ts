import { z } from 'zod';

export const slugSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'has small letters, digits and -, at most 64 characters');

export const line = (longest: number) =>
  z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(longest, `has at most ${longest} characters`)
    .regex(/^\P{Cc}*$/u, 'is one line, without control characters');

/** Null or absent: the default of the channel's type. */
export const limitFields = {
  /** Sends in flight, across all notifiers. */
  concurrency: z.int('is a whole number').min(1).max(200).nullish(),
  rate_per_minute: z.int('is a whole number').min(1).max(100_000).nullish(),
};

export const commonFields = {
  /** Derived from the name by default. */
  id: slugSchema.optional(),
  name: line(100),
  ...limitFields,
};

export const httpUrlSchema = z
  .url({ protocol: /^https?$/, error: 'is an http:// or https:// URL' })
  .max(2000, 'has at most 2000 characters');

/** For URLs that operators can read back, so they must hold no secret. */
export const publicUrlSchema = httpUrlSchema.refine((text) => {
  if (!URL.canParse(text)) return true;
  const { username, password, search, hash } = new URL(text);
  return `${username}${password}${search}${hash}` === '';
}, 'has no user, password, query or fragment');

/** Replaces the provider's API, for another region or a gateway. */
export const apiUrlSchema = publicUrlSchema.nullish();

export const tokenSchema = z.string().regex(/^[\x21-\x7e]{1,1000}$/, 'is one word');

/** Trusted instead of the system's certificate authorities. */
export const caSchema = z
  .string()
  .trim()
  .max(20_000, 'has at most 20000 characters')
  .regex(
    /^(?:-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----\s*)+$/,
    'is one or more certificates in PEM format',
  )
  .nullish();

export const recipientsOf = (recipient: z.ZodString) =>
  z.array(recipient).min(1, 'has at least one recipient').max(20, 'has at most 20 recipients');

/** How the fields of one channel type are protected. */
export interface FieldPolicy {
  /** Write-only, encrypted, and required again when a destination field changes. */
  readonly credentials: readonly string[];
  /** Encrypted too. */
  readonly sealed: readonly string[];
  /** They decide who receives the credentials. */
  readonly destination: readonly string[];
  /** The provider's API, unless `api_url` is set. */
  readonly apiUrl?: string;
}
