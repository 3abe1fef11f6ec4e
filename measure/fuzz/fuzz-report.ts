import { sum } from '../../testbed/report/statistics.ts';
import { atMost } from '../../testbed/report/thresholds.ts';
import { CASES_PER_SEED, type FuzzResult } from './fuzz-parsers.ts';
import type { FuzzFinding } from './fuzz-target.ts';

/** Memory leak threshold. A run of 1.5 million inputs, some of maximum message size, peaked at 570 MB. */
export const MAX_RSS_MB = 1024;

export function buildFuzzReport({ parsers, findings }: FuzzResult, seed: number, peakRssMb: number) {
  const cases = sum(Object.values(parsers));
  const problems = [
    ...findings.map(({ parser }) => `${parser} fails`),
    ...atMost('peak_rss_mb', peakRssMb, MAX_RSS_MB),
  ];
  const [count, failures] = [Object.keys(parsers).length, problems.length];
  return {
    fields: { cases, parsers, failures, seed, peak_rss_mb: peakRssMb },
    lines: [`${cases} cases of ${count} parsers, ${failures} failures, seed ${seed}, at most ${peakRssMb} MB`],
    problems,
  };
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
