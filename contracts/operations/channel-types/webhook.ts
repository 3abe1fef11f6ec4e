import { z } from 'zod';
import { caSchema, commonFields, httpUrlSchema, tokenSchema, type FieldPolicy } from './fields.ts';

export const PRESETS = ['standard', 'home-assistant', 'ntfy', 'slack', 'discord', 'teams', 'apprise'] as const;
export type Preset = (typeof PRESETS)[number];

/** Signed as in Standard Webhooks 1.0. The preset selects the body. */
export const webhookChannelSchema = z.strictObject({
  kind: z.literal('webhook'),
  ...commonFields,
  /** A user and password in it are sent as `Authorization: Basic`. */
  url: httpUrlSchema,
  preset: z.enum(PRESETS, `is one of ${PRESETS.join(', ')}`).default('standard'),
  /** Sent as `Authorization: Bearer`. */
  token: tokenSchema.nullable().default(null),
  ca: caSchema,
});

export const webhookPolicy: FieldPolicy = {
  credentials: ['token'],
  sealed: ['url', 'secrets'],
  destination: ['url', 'ca'],
};
