import { z } from 'zod';
import { PROBLEM_CODES } from '../protocol/problem.ts';

/** Why a device was refused lately: one for each code, in the hash of contracts/redis/redis-keys.ts as a JSON array of them. */
const refusalSchema = z.object({
  code: z.enum(PROBLEM_CODES),
  /** Of the last one, in words of ours; never a payload or a secret. */
  detail: z.string(),
  /** Of the last one; Unix milliseconds. */
  at_ms: z.number(),
  since_ms: z.number(),
  count: z.number(),
});
export type Refusal = z.infer<typeof refusalSchema>;

/** A device that is refused has a few hundred bytes; those that were refused longest ago go first. */
export const MAX_REFUSED_DEVICES = 10_000;
export const LONGEST_REFUSAL_DETAIL = 200;

/** The newest first; none for a device that was never refused. */
export function parseRefusals(json: string | null): readonly Refusal[] {
  const refusals = json === null ? [] : z.array(refusalSchema).parse(JSON.parse(json));
  return refusals.sort((a, b) => b.at_ms - a.at_ms);
}
