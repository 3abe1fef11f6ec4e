import { z } from 'zod';

/**
 * Body of every API error: `application/problem+json` (RFC 9457). Codes are defined in contracts/protocol/problem.ts.
 */
export const apiProblemSchema = z.looseObject({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  code: z.string(),
  /** States the cause and the fix. */
  detail: z.string().optional(),
  /** Validation errors, located by JSON pointer. */
  errors: z.array(z.object({ pointer: z.string(), detail: z.string() })).optional(),
  /** Sent with `second-factor-needed`; pass it to `POST /v1/sessions` with the code. */
  challenge: z.string().optional(),
  retry_after_s: z.number().optional(),
});
export type ApiProblem = z.infer<typeof apiProblemSchema>;
