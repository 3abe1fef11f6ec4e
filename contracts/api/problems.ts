import { z } from 'zod';

/** `application/problem+json` (RFC 9457), what the API answers to all that it does not do; codes are those of contracts/protocol/problem.ts. */
export const apiProblemSchema = z.looseObject({
  type: z.string(),
  title: z.string(),
  status: z.int(),
  code: z.string(),
  /** Names the cause and what to do. */
  detail: z.string().optional(),
  /** What is wrong in the input, by JSON pointers. */
  errors: z.array(z.object({ pointer: z.string(), detail: z.string() })).optional(),
  /** With `second-factor-needed`: see `POST /v1/sessions`. */
  challenge: z.string().optional(),
  retry_after_s: z.number().optional(),
});
export type ApiProblem = z.infer<typeof apiProblemSchema>;
