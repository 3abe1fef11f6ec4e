import { z } from 'zod';
import { RELAY_PRESETS } from '../siren-channels.ts';
import { credential, declareChannelType, readable, sealed } from './declaration.ts';
import { accessTokenSchema, caCertificateSchema, httpUrlSchema } from './fields.ts';

export const WEBHOOK_PRESETS = [
  'standard',
  'home-assistant',
  'ntfy',
  'slack',
  'discord',
  'teams',
  'apprise',
  ...RELAY_PRESETS,
] as const;
export type WebhookPresetName = (typeof WEBHOOK_PRESETS)[number];

const webhookSecretSchema = z.object({
  /** `whsec_` followed by the base64-encoded key. */
  secret: z.string(),
  /** Expiry in Unix milliseconds; null for the current secret. */
  until_ms: z.number().nullable(),
});
export type WebhookSecret = z.infer<typeof webhookSecretSchema>;

/** Signed as in Standard Webhooks 1.0. The preset selects the body. */
export const webhookChannel = declareChannelType({
  kind: 'webhook',
  fields: {
    /** A user and password in it are sent as `Authorization: Basic`. */
    url: sealed(httpUrlSchema),
    preset: readable(z.enum(WEBHOOK_PRESETS, `must be one of ${WEBHOOK_PRESETS.join(', ')}`).default('standard')),
    /** Sent as `Authorization: Bearer`. */
    token: credential(accessTokenSchema.nullable().default(null)),
    ca: readable(caCertificateSchema),
    /** For a program: also send the acknowledgement and the all-clear of an alert that maintenance cancelled. */
    follows_maintenance: readable(z.boolean().optional()),
    /** For ntfy: the Acknowledge button posts to the topic `<topic>-reply`, which Telltale reads. */
    replies: readable(z.boolean().optional()),
    /** For ntfy: Telltale keeps postponing a message that says that it has stopped. */
    dead_man_switch: readable(z.boolean().optional()),
    /** For a relay at an `https://` URL: the fingerprint of the only certificate to accept. */
    certificate_sha256: readable(
      z
        .string()
        .trim()
        .regex(
          /^(?:[0-9A-Fa-f]{2}:?){31}[0-9A-Fa-f]{2}$/,
          'must be a SHA-256 fingerprint: 64 hex digits, with or without colons',
        )
        .nullish(),
    ),
  },
  generated: {
    /** Signing secrets, newest first. */
    secrets: sealed(z.array(webhookSecretSchema)),
  },
  destination: ['url', 'ca', 'certificate_sha256'],
});
