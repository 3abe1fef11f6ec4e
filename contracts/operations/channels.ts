import { z } from 'zod';
import { emailSchema } from './account.ts';

/** What operators say of channels and routes by any way. */

export const slugSchema = z
  .string()
  .regex(/^[a-z0-9][a-z0-9-]{0,63}$/, 'has small letters, digits and -, at most 64 characters');

const line = (longest: number) =>
  z
    .string()
    .trim()
    .min(1, 'is missing')
    .max(longest, `has at most ${longest} characters`)
    .regex(/^\P{Cc}*$/u, 'is one line, without control characters');

const named = {
  /** Made from the name when it is left out. */
  id: slugSchema.optional(),
  name: line(100),
};

/** Any SMTP server. */
const emailChannelSchema = z.strictObject({
  kind: z.literal('email'),
  ...named,
  host: z
    .string()
    .regex(/^[A-Za-z0-9.:_-]{1,253}$/, 'is the name or address of a mail server, such as smtp.example.org'),
  port: z.int('is a port, such as 587').min(1).max(65_535).default(587),
  /** `tls` from the beginning, usually port 465; `starttls` or nothing is sent; `none` in one's own network. */
  security: z.enum(['tls', 'starttls', 'none'], 'is tls, starttls or none').default('starttls'),
  user: line(254).nullable().default(null),
  password: z.string().min(1).max(1000).nullable().default(null),
  /** What its mails say that they come from. */
  from: emailSchema,
  /** To them alone, whoever a route names; empty for a server that sends to people of the platform. */
  to: z.array(emailSchema).max(100, 'has at most 100 addresses').default([]),
});

/** Posts what Standard Webhooks 1.0 says, or what a known program takes. */
const webhookChannelSchema = z.strictObject({
  kind: z.literal('webhook'),
  ...named,
  url: z
    .url({ protocol: /^https?$/, error: 'is an http:// or https:// URL' })
    .max(2000, 'has at most 2000 characters')
    .refine((url) => URL.canParse(url) && new URL(url).username === '', 'has no user and password before its host'),
  preset: z.enum(['standard', 'home-assistant', 'ntfy'], 'is standard, home-assistant or ntfy').default('standard'),
  /** Sent as `Authorization: Bearer`, where the receiver wants one. */
  token: z
    .string()
    .regex(/^[\x21-\x7e]{1,1000}$/, 'is one word')
    .nullable()
    .default(null),
});

/** Browsers and installed apps of those who have switched it on. */
const pushChannelSchema = z.strictObject({
  kind: z.literal('push'),
  ...named,
  /** Push services reach whoever runs the platform by it: an https: or mailto: address. */
  contact: z
    .string()
    .max(254)
    .regex(/^(?:https:\/\/[^\s]+|mailto:[^\s@]+@[^\s@]+)$/, 'is an address such as mailto:you@example.org'),
});

export const newChannelSchema = z.discriminatedUnion(
  'kind',
  [emailChannelSchema, webhookChannelSchema, pushChannelSchema],
  'is email, webhook or push',
);
export type NewChannel = z.output<typeof newChannelSchema>;

/** What a browser gives whoever may write to it: `PushSubscription.toJSON()`. */
export const pushTargetSchema = z.object({
  endpoint: z.url({ protocol: /^https?$/, error: 'is an http:// or https:// URL' }).max(2000),
  keys: z.object({
    p256dh: z.string().regex(/^[A-Za-z0-9_-]{87}=?$/, 'is a key of 65 bytes, base64url'),
    auth: z.string().regex(/^[A-Za-z0-9_-]{22}(?:==)?$/, 'is a secret of 16 bytes, base64url'),
  }),
});
export type PushTarget = z.output<typeof pushTargetSchema>;

export const newPushTargetSchema = pushTargetSchema.extend({ label: line(100) });
export type NewPushTarget = z.output<typeof newPushTargetSchema>;

/** Members of its kind; what is left out stays as it is. */
export const channelChangeSchema = z
  .strictObject({
    name: named.name,
    disabled: z.boolean(),
    /** Zones whose admins manage it; null for a shared channel. Setting it also clears `needs_review`. */
    zones: z.array(z.string().max(64)).min(1, 'names at least one zone, or is null').max(100).nullable(),
    host: emailChannelSchema.shape.host,
    port: emailChannelSchema.shape.port.unwrap(),
    security: emailChannelSchema.shape.security.unwrap(),
    user: emailChannelSchema.shape.user.unwrap(),
    password: emailChannelSchema.shape.password.unwrap(),
    from: emailChannelSchema.shape.from,
    to: emailChannelSchema.shape.to.unwrap(),
    url: webhookChannelSchema.shape.url,
    preset: webhookChannelSchema.shape.preset.unwrap(),
    token: webhookChannelSchema.shape.token.unwrap(),
    contact: pushChannelSchema.shape.contact,
  })
  .partial();
export type ChannelChange = z.output<typeof channelChangeSchema>;
