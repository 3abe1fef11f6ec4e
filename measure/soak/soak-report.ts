import { sum } from '../../testbed/report/statistics.ts';
import type { ProcessStatistics } from './inspected-process.ts';

/** One process's samples, oldest first. */
export type ProcessSamples = readonly ProcessStatistics[];

export type ProcessLeakReport = ReturnType<typeof buildProcessLeakReport>;

export const MAX_HEAP_GROWTH = 1.05;

export function buildProcessLeakReport(series: ProcessSamples) {
  const [second, last] = [quarter(series, 1), quarter(series, 3)];
  const heapOf = (samples: ProcessSamples): number => Math.round(mean(samples.map(({ heapUsed }) => heapUsed)));
  const [before, after] = [heapOf(second), heapOf(last)];
  const kinds = new Set(last.flatMap(({ resources }) => Object.keys(resources)));
  const leaks = [...kinds].flatMap((kind) => {
    // Compare the minimum with the earlier maximum, because counts such as active timers fluctuate.
    const counts = (samples: ProcessSamples): number[] => samples.map(({ resources }) => resources[kind] ?? 0);
    const more = Math.min(...counts(last)) - Math.max(...counts(second));
    return more > 0 ? [[kind, more] as const] : [];
  });
  return {
    /** Mean heap bytes after a forced collection, over the second and the last quarter of the run. */
    heap_second_quarter: before,
    heap_last_quarter: after,
    /** Ratio of the last quarter's heap to the second quarter's. */
    growth: Math.round((after / before) * 1000) / 1000,
    /** Resource kinds whose minimum in the last quarter exceeds their maximum in the second, with the difference. */
    leaks: Object.fromEntries(leaks),
  };
}

/** Returns a process's leak findings; empty if its usage is flat. */
export function formatLeakFindings(name: string, { growth, leaks }: ProcessLeakReport): string[] {
  return [
    ...(growth > MAX_HEAP_GROWTH ? [`the heap of ${name} has grown to ${growth} of what it was`] : []),
    ...Object.entries(leaks).map(([kind, more]) => `${name} has ${more} more of ${kind}`),
  ];
}

function quarter(series: ProcessSamples, index: number): ProcessSamples {
  return series.slice(Math.floor((series.length * index) / 4), Math.floor((series.length * (index + 1)) / 4));
}

function mean(values: readonly number[]): number {
  return sum(values) / Math.max(1, values.length);
}
