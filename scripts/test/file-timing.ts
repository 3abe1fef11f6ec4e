import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';

const startsSchema = z.strictObject({ count: z.number(), ms: z.number() });

const fileTimingSchema = z.strictObject({
  file: z.string(),
  tookMs: z.number(),
  /** CPU time of the test process. */
  ownCpuMs: z.number(),
  /** CPU time of the servers, services and commands that the file started, excluding the shared PostgreSQL. */
  startedCpuMs: z.number(),
  /** Number of starts and time spent waiting for readiness, by kind of process. */
  starts: z.record(z.string(), startsSchema),
});
export type TestFileTiming = z.output<typeof fileTimingSchema>;

export function testTimingsPath(folder: string): string {
  return join(folder, 'accounts.jsonl');
}

/** Returns an empty list if no file finished. */
export async function readTestFileTimings(folder: string): Promise<readonly TestFileTiming[]> {
  const text = await readFile(testTimingsPath(folder), 'utf8').catch(() => '');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => fileTimingSchema.parse(JSON.parse(line)));
}
