import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';

const KEPT_TIMINGS = '.cache/test-timings.jsonl';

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

/** Adds a line for each file to those of earlier runs, which shows what has become slow, and what fails now and then. */
export function keepTestFileTimings(timings: readonly TestFileTiming[]): void {
  const at = new Date().toISOString();
  mkdirSync(dirname(KEPT_TIMINGS), { recursive: true });
  appendFileSync(KEPT_TIMINGS, timings.map((timing) => `${JSON.stringify({ at, ...timing })}\n`).join(''));
}
