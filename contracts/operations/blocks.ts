import { z } from 'zod';

const forError = 'must be a duration of more than 0 seconds';

export const newBlockSchema = z.strictObject({
  /** An address or a network: judged by what reads it. */
  network: z.string(),
  /** For whoever reads it later. */
  reason: z
    .string()
    .regex(/^\P{Cc}{0,200}$/u, 'is one line of at most 200 characters')
    .nullable()
    .default(null),
  /** Seconds; null until it is unblocked. */
  for_s: z.number(forError).positive(forError).nullable().default(null),
  /** Also one that is so wide that it is more often a mistake. */
  even_wide: z.boolean().default(false),
});
