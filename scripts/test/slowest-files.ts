import type { TestFileTiming } from './file-timing.ts';

const SHOWN = 20;

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}

function describeStarts(starts: TestFileTiming['starts']): string {
  return Object.entries(starts)
    .sort(([, a], [, b]) => b.ms - a.ms)
    .map(([kind, { count, ms }]) => `${count} ${kind} ${seconds(ms)}`)
    .join(', ');
}

/** Formats a table of the slowest files and their startup waits, in seconds. */
export function formatSlowestTestFiles(timings: readonly TestFileTiming[]): string {
  const total = (part: (timing: TestFileTiming) => number): string =>
    seconds(timings.reduce((sum, timing) => sum + part(timing), 0));
  const slowest = [...timings].sort((a, b) => b.tookMs - a.tookMs).slice(0, SHOWN);
  const width = Math.max(...slowest.map(({ file }) => file.length));
  return [
    `The slowest of ${timings.length} files, in seconds: wall time, test CPU, child CPU, startup waits`,
    ...slowest.map(({ file, tookMs, ownCpuMs, startedCpuMs, starts }) => {
      const numbers = [tookMs, ownCpuMs, startedCpuMs].map((ms) => seconds(ms).padStart(6)).join(' ');
      return `  ${file.padEnd(width)} ${numbers}  ${describeStarts(starts)}`.trimEnd();
    }),
    `  ${'all files'.padEnd(width)} ${[total((each) => each.tookMs), total((each) => each.ownCpuMs), total((each) => each.startedCpuMs)].map((sum) => sum.padStart(6)).join(' ')}`,
  ].join('\n');
}
