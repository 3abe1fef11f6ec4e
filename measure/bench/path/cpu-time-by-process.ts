import { readCpuMs, readProcessTreeCpuMs, readMachineCpuMs } from '../process-cost.ts';

export type ProcessName = 'load' | 'ingest' | 'redis' | 'worker' | 'postgres';

/** CPU time by process. */
export type CpuTimeByProcess = Readonly<Record<ProcessName, number>>;

export interface CpuTimeSnapshot {
  readonly byProcess: CpuTimeByProcess;
  /** CPU time of the entire machine, including other programs. */
  readonly all: number;
}

/** Cumulative CPU times in milliseconds; PostgreSQL includes its backends. */
export function readCpuTimeByProcess(pids: Readonly<Record<Exclude<ProcessName, 'load'>, number>>): CpuTimeSnapshot {
  const byProcess = {
    load: readCpuMs(process.pid),
    ingest: readCpuMs(pids.ingest),
    redis: readCpuMs(pids.redis),
    worker: readCpuMs(pids.worker),
    postgres: readProcessTreeCpuMs(pids.postgres),
  };
  return { byProcess, all: readMachineCpuMs() };
}
