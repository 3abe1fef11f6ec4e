import { readCpuMs, readMainThreadCpuMs, readProcessTreeCpuMs } from '../process-cost.ts';

export type CpuTimeByComponent = ReturnType<typeof readCpuTimeByComponent>;

export interface ComponentPids {
  readonly ingest: number;
  readonly redis: number;
  readonly worker: number;
  /** Process id of the postmaster. */
  readonly postgres: number;
}

/**
 * Cumulative CPU times. `ingest_verification` is all of ingest's time off the event loop, including garbage collection.
 */
export function readCpuTimeByComponent(pids: ComponentPids) {
  const loopMs = readMainThreadCpuMs(pids.ingest);
  return {
    ingest_event_loop: loopMs,
    ingest_verification: readCpuMs(pids.ingest) - loopMs,
    redis: readCpuMs(pids.redis),
    worker: readCpuMs(pids.worker),
    postgres: readProcessTreeCpuMs(pids.postgres),
  };
}
