import { mapValues } from '../../testbed/report/statistics.ts';
import { readCpuMs, readMainThreadCpuMs } from './process-cost.ts';

/** CPU time per unit of work in microseconds, by component. */
export type CpuCostByComponent = Readonly<Record<string, number>>;

/**
 * Starts measuring CPU time. The returned function gives the microseconds per unit since the start.
 * @param readMs cumulative CPU time by component, in milliseconds
 */
export function startCpuMeter<Part extends string>(readMs: () => Readonly<Record<Part, number>>) {
  const before = readMs();
  return (units: number) => mapValues(readMs(), (ms, part) => ((ms - before[part]) * 1000) / units);
}

export function roundCpuCost(cost: CpuCostByComponent): CpuCostByComponent {
  return mapValues(cost, (us) => Number(us.toPrecision(3)));
}

/**
 * Cumulative CPU time in milliseconds. `verification` is all of ingest's time off the event loop, including garbage
 * collection, and `load` is this process.
 */
export function readIngestCpuMs({ ingest, redis }: { readonly ingest: number; readonly redis: number }) {
  const loopMs = readMainThreadCpuMs(ingest);
  const { user, system } = process.cpuUsage();
  const verification = readCpuMs(ingest) - loopMs;
  return { event_loop: loopMs, verification, redis: readCpuMs(redis), load: (user + system) / 1000 };
}
