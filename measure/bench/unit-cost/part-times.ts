import { readCpuMs, readMainThreadCpuMs, readProcessTreeCpuMs } from '../process-cost.ts';

export const PIPELINE_COMPONENTS = ['ingest_event_loop', 'ingest_verification', 'redis', 'worker', 'postgres'] as const;
export type PipelineComponent = (typeof PIPELINE_COMPONENTS)[number];

/** CPU time by platform component, in milliseconds. */
export type CpuTimeByComponent = Readonly<Record<PipelineComponent, number>>;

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
export function readCpuTimeByComponent(pids: ComponentPids): CpuTimeByComponent {
  const loopMs = readMainThreadCpuMs(pids.ingest);
  return {
    ingest_event_loop: loopMs,
    ingest_verification: readCpuMs(pids.ingest) - loopMs,
    redis: readCpuMs(pids.redis),
    worker: readCpuMs(pids.worker),
    postgres: readProcessTreeCpuMs(pids.postgres),
  };
}

export function buildCpuTimeByComponent(compute: (part: PipelineComponent) => number): CpuTimeByComponent {
  const [loop, verification, redis, worker, postgres] = PIPELINE_COMPONENTS.map(compute) as [
    number,
    number,
    number,
    number,
    number,
  ];
  return { ingest_event_loop: loop, ingest_verification: verification, redis, worker, postgres };
}
