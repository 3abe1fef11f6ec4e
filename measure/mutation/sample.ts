import { createHash } from 'node:crypto';
import { z } from 'zod';

const sampleSchema = z.object({
  /** Percentage of all mutants. */
  percent: z.number(),
  seed: z.number(),
});
/** A deterministic subset of mutants, spread over all files. */
export type MutantSamplingOptions = z.infer<typeof sampleSchema>;

/** @param options Stryker's options, which every worker process receives */
export function parseSamplingOptions(options: unknown): MutantSamplingOptions {
  return z.object({ sample: sampleSchema }).parse(options).sample;
}

export function isInSample({ percent, seed }: MutantSamplingOptions, { id }: { readonly id: string }): boolean {
  const number = createHash('sha256').update(`${seed} ${id}`).digest().readUInt32BE();
  return number < (percent / 100) * 2 ** 32;
}
