import { z } from 'zod';
import {
  deviceClassSchema,
  deviceIdInputSchema,
  INCOMPLETE_POSITION_ERROR,
  hasCompletePosition,
  positionFields,
} from './fields.ts';

/** Limits how long a leaked token can be used. */
const MAX_TTL_S = 30 * 86_400;
const ttlError = 'must be more than 0s and at most 30d';

export const newEnrolmentTokenSchema = z
  .strictObject({
    /** Restricts the token to this device id. */
    device: deviceIdInputSchema.optional(),
    class: deviceClassSchema.default('fixed'),
    site: z.string().nullable().default(null),
    owner: z.string().nullable().default(null),
    ...positionFields,
    /** Token lifetime in seconds. */
    ttl_s: z.number(ttlError).positive(ttlError).max(MAX_TTL_S, ttlError).default(3600),
  })
  .refine(hasCompletePosition, INCOMPLETE_POSITION_ERROR);
export type NewEnrolmentToken = z.output<typeof newEnrolmentTokenSchema>;
