import { mapValues } from '../../testbed/report/statistics.ts';
import { readCpuMs, readMainThreadCpuMs, readOwnCpuUs, readFamilyCpuMs } from './process-cost.ts';
import type { ComponentPids } from './bench-stack.ts';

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
  const verification = readCpuMs(ingest) - loopMs;
  return { event_loop: loopMs, verification, redis: readCpuMs(redis), load: readOwnCpuUs() / 1000 };
}

export type CpuTimeByComponent = ReturnType<typeof readCpuTimeByComponent>;

/** Cumulative CPU time of the whole pipeline in milliseconds, with ingest split as in `readIngestCpuMs`. */
export function readCpuTimeByComponent(pids: ComponentPids) {
  const { event_loop: loopMs, verification, redis } = readIngestCpuMs(pids);
  return {
    ingest_event_loop: loopMs,
    ingest_verification: verification,
    redis,
    worker: readCpuMs(pids.worker),
    postgres: readFamilyCpuMs([pids.postgres]),
  };
}
