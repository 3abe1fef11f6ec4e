import { z } from 'zod';
import { deviceClassSchema, deviceSchema, HALF_POSITION, hasWholePosition, positionMembers } from './members.ts';

/** A token that is found later on must not let anybody in. */
const LONGEST_S = 30 * 86_400;
const ttlError = 'must be more than 0s and at most 30d';

/** What the device becomes that a token lets in. */
export const newEnrolmentTokenSchema = z
  .strictObject({
    /** The only device that it lets in; left out for any. */
    device: deviceSchema.optional(),
    class: deviceClassSchema.default('fixed'),
    site: z.string().nullable().default(null),
    owner: z.string().nullable().default(null),
    ...positionMembers,
    /** How long it can be used, seconds. */
    ttl_s: z.number(ttlError).positive(ttlError).max(LONGEST_S, ttlError).default(3600),
  })
  .refine(hasWholePosition, HALF_POSITION);
export type NewEnrolmentToken = z.output<typeof newEnrolmentTokenSchema>;
