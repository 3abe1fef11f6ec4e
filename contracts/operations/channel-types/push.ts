import { z } from 'zod';
import { commonChannelFields, type ChannelSecretFields } from './fields.ts';

const LOCAL_HOST = /^(?:mailto:[^@]+@|https:\/\/)(?:[^/:]*\.)?localhost(?:$|[:/])/i;

export const pushChannelSchema = z.strictObject({
  kind: z.literal('push'),
  ...commonChannelFields,
  /** The VAPID subject, at which push services can reach the operator. */
  contact: z
    .string()
    .max(254)
    .regex(/^(?:https:\/\/[^\s]+|mailto:[^\s@]+@[^\s@]+)$/, 'must be an address such as mailto:you@example.org')
    .refine((contact) => !LOCAL_HOST.test(contact), "needs a public domain: Apple's push service rejects localhost"),
});

export const pushSecretFields: ChannelSecretFields = { credentials: [], sealed: ['private_key'], destination: [] };
