import type { TestFileTiming } from './file-timing.ts';
import { groupOf, TEST_GROUPS } from './groups.ts';

const SLOWEST_SHOWN = 20;

const seconds = (ms: number): string => (ms / 1000).toFixed(1);

function describeStarts(starts: TestFileTiming['starts']): string {
  return Object.entries(starts)
    .sort(([, a], [, b]) => b.ms - a.ms)
    .map(([kind, { count, ms }]) => `${count} ${kind} ${seconds(ms)}`)
    .join(', ');
}

const NAME_WIDTH = 62;

function formatRow(name: string, files: readonly TestFileTiming[], note: string): string {
  const sums = (['tookMs', 'ownCpuMs', 'startedCpuMs'] as const).map((column) =>
    seconds(files.reduce((sum, timing) => sum + timing[column], 0)).padStart(6),
  );
  return `  ${name.padEnd(NAME_WIDTH)} ${sums.join(' ')}  ${note}`.trimEnd();
}

export function formatSlowestFiles(timings: readonly TestFileTiming[]): string {
  const slowest = timings.toSorted((a, b) => b.tookMs - a.tookMs).slice(0, SLOWEST_SHOWN);
  return [
    'Slowest files, in seconds: wall time, test CPU, child CPU, and any waits for startup',
    ...slowest.map((timing) => formatRow(timing.file, [timing], describeStarts(timing.starts))),
  ].join('\n');
}

export function formatGroupTimes(timings: readonly TestFileTiming[]): string {
  const total = (name: string, files: readonly TestFileTiming[]): string[] =>
    files.length === 0 ? [] : [formatRow(name, files, `${files.length} ${files.length === 1 ? 'file' : 'files'}`)];
  const filesOf = (name: string) => timings.filter(({ file }) => groupOf(file).name === name);
  return [
    'Groups, in seconds: wall time, test CPU, child CPU. Files run concurrently, and the shared PostgreSQL is not counted.',
    ...TEST_GROUPS.flatMap(({ name }) => total(name, filesOf(name))),
    ...total('all', timings),
  ].join('\n');
}
