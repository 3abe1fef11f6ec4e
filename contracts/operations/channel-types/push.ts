import { z } from 'zod';
import { declareChannelType, readable, sealed } from './declaration.ts';

const LOCAL_HOST = /^(?:mailto:[^@]+@|https:\/\/)(?:[^/:]*\.)?localhost(?:$|[:/])/i;

export const pushChannel = declareChannelType({
  kind: 'push',
  fields: {
    /** The VAPID subject, at which push services can reach the operator. */
    contact: readable(
      z
        .string()
        .max(254)
        .regex(/^(?:https:\/\/[^\s]+|mailto:[^\s@]+@[^\s@]+)$/, 'must be an address such as mailto:you@example.org')
        .refine(
          (contact) => !LOCAL_HOST.test(contact),
          "needs a public domain: Apple's push service rejects localhost",
        ),
    ),
  },
  generated: {
    /** The VAPID public key, for `pushManager.subscribe`. */
    public_key: readable(z.string()),
    private_key: sealed(z.string()),
  },
  destination: [],
});
