import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FuzzFinding, FuzzTarget } from './fuzz-target.ts';

/** Batch size: small enough to stay responsive to a stop signal and to reproduce a finding within a second. */
export const CASES_PER_SEED = 1000;

export interface FuzzRunOptions {
  readonly cases: number;
  /** Seed of the first batch; each later batch increments it. */
  readonly seed: number;
  readonly stop: AbortSignal;
  readonly onDone?: (name: string, cases: number, findings: number) => void;
}

export interface FuzzResult {
  /** Cases by parser. */
  readonly parsers: Readonly<Record<string, number>>;
  readonly findings: readonly FuzzFinding[];
}

export async function fuzzParsers(targets: readonly FuzzTarget[], run: FuzzRunOptions): Promise<FuzzResult> {
  const parsers: Record<string, number> = {};
  const findings: FuzzFinding[] = [];
  for (const target of targets) {
    const before = findings.length;
    let done = 0;
    while (done < run.cases && findings.length === before && !run.stop.aborted) {
      const cases = Math.min(CASES_PER_SEED, run.cases - done);
      const finding = await target.fuzz((run.seed + done / CASES_PER_SEED) % 2 ** 31, cases);
      if (finding !== undefined) findings.push(finding);
      done += cases;
      // Yield, so that asynchronous failures such as unhandled rejections surface.
      await nextTurn();
    }
    parsers[target.name] = done;
    run.onDone?.(target.name, done, findings.length - before);
  }
  return { parsers, findings };
}
