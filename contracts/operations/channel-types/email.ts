import { z } from 'zod';
import { emailSchema } from '../account.ts';
import { credential, declareChannelType, readable, sealed } from './declaration.ts';
import {
  caCertificateSchema,
  passwordSchema,
  textLineSchema,
  urlWithoutCredentialsSchema,
  userSchema,
} from './fields.ts';

/** Splits `Civil Protection <alerts@example.org>`. A bare address has no name. */
export function parseMailbox(text: string): { readonly name: string | undefined; readonly address: string } {
  const [, name = '', address = text] = /^([^<>\p{Cc}]*)<([^<>]*)>$/u.exec(text) ?? [];
  return { name: name.trim().replace(/^"(.*)"$/, '$1') || undefined, address };
}

export const formatMailbox = (name: string | undefined, address: string): string =>
  name === undefined ? address : `${name} <${address}>`;

const mailboxSchema = z
  .string()
  .trim()
  .max(360, 'must have at most 360 characters')
  .refine(
    (text) => emailSchema.safeParse(parseMailbox(text).address).success,
    'is not an email address, such as alerts@example.org or Civil Protection <alerts@example.org>',
  )
  .transform((text) => {
    const { name, address } = parseMailbox(text);
    return formatMailbox(name, emailSchema.parse(address));
  });

const hostSchema = z
  .string()
  .regex(/^[A-Za-z0-9.:_-]{1,253}$/, 'must be the host name or address of an SMTP server, such as smtp.example.org');

/** XOAUTH2. Uses the refresh token grant if there is a refresh token, else the client credentials grant. */
const smtpOAuthSchema = z.strictObject({
  token_url: urlWithoutCredentialsSchema,
  client_id: textLineSchema(500),
  client_secret: textLineSchema(1000),
  refresh_token: textLineSchema(4000).optional(),
  scope: textLineSchema(500).optional(),
});

export const emailChannel = declareChannelType({
  kind: 'email',
  fields: {
    host: readable(hostSchema),
    port: readable(z.int('must be a port, such as 587').min(1).max(65_535).default(587)),
    /** `tls`: implicit TLS, usually on port 465. `starttls` is mandatory, never opportunistic. */
    security: readable(z.enum(['tls', 'starttls', 'none'], 'must be tls, starttls or none').default('starttls')),
    ca: readable(caCertificateSchema),
    user: readable(userSchema),
    password: credential(passwordSchema),
    /** Used instead of `password`. */
    oauth: credential(smtpOAuthSchema.nullish()),
    from: readable(mailboxSchema),
    /** Fixed recipients of alerts. Empty: the people that a route names. */
    to: sealed(z.array(emailSchema).max(100, 'must have at most 100 addresses').default([])),
  },
  destination: ['host', 'port', 'security', 'ca'],
});
