import { CASES_PER_SEED, type FuzzResult } from './fuzz-parsers.ts';
import type { FuzzFinding } from './fuzz-target.ts';

/** Memory leak threshold. A run of 1.5 million inputs, some of maximum message size, peaked at 570 MB. */
export const MAX_RSS_MB = 1024;

export interface FuzzReport {
  readonly cases: number;
  /** Cases by parser. */
  readonly parsers: Readonly<Record<string, number>>;
  readonly failures: number;
  readonly seed: number;
  readonly peak_rss_mb: number;
}

export function buildFuzzReport({ parsers, findings }: FuzzResult, seed: number, peakRssMb: number): FuzzReport {
  const cases = Object.values(parsers).reduce((sum, count) => sum + count, 0);
  const tooLarge = peakRssMb > MAX_RSS_MB ? 1 : 0;
  return { cases, parsers, failures: findings.length + tooLarge, seed, peak_rss_mb: peakRssMb };
}

export function formatFinding({ parser, seed, cases, counterexample, problem }: FuzzFinding): string {
  const count = cases === CASES_PER_SEED ? '' : ` of ${cases} cases`;
  return [
    `${parser} fails${count}:`,
    `  input   ${counterexample}`,
    `  problem ${problem.split('\n').join('\n          ')}`,
    `  repeat  npm run fuzz -- --only ${parser} --seed ${seed} --cases ${cases}`,
  ].join('\n');
}
