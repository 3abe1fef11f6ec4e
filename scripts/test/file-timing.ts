import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';

const startsSchema = z.strictObject({ count: z.number(), ms: z.number() });

const fileTimingSchema = z.strictObject({
  file: z.string(),
  /** The name of each failed test, and the first line of its error. */
  failed: z.array(z.string()),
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

/** Returns the files that have finished so far. */
export function readTestFileTimings(folder: string): readonly TestFileTiming[] {
  const path = testTimingsPath(folder);
  // What follows the last line break is still being written.
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => fileTimingSchema.parse(JSON.parse(line)));
}
