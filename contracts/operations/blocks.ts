import { z } from 'zod';

const durationError = 'must be a duration of more than 0 seconds';

export const newIpBlockSchema = z.strictObject({
  /** An IP address or network; validated by `parseNetwork`. */
  network: z.string(),
  reason: z
    .string()
    .regex(/^\P{Cc}{0,200}$/u, 'must be one line of at most 200 characters')
    .nullable()
    .default(null),
  /** Duration in seconds; null blocks indefinitely. */
  for_s: z.number(durationError).positive(durationError).nullable().default(null),
  /** Allows a network so wide that it would otherwise be rejected as a likely mistake. */
  even_wide: z.boolean().default(false),
});
