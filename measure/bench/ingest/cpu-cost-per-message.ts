import { median } from '../median.ts';
import { readCpuMs, readMainThreadCpuMs } from '../process-cost.ts';

const PARTS = ['event_loop', 'verification', 'redis', 'load'] as const;

/** CPU time per message in microseconds, by component; `load` is the load generator. */
export type CpuCostPerMessage = Readonly<Record<(typeof PARTS)[number], number>>;

export interface IngestPids {
  readonly ingest: number;
  readonly redis: number;
}

/**
 * Cumulative CPU time in milliseconds. `verification` is all of ingest's time off the event loop, including garbage
 * collection.
 */
export function readIngestCpuMs({ ingest, redis }: IngestPids): CpuCostPerMessage {
  const loopMs = readMainThreadCpuMs(ingest);
  const { user, system } = process.cpuUsage();
  return {
    event_loop: loopMs,
    verification: readCpuMs(ingest) - loopMs,
    redis: readCpuMs(redis),
    load: (user + system) / 1000,
  };
}

export function cpuCostPerMessageBetween(
  before: CpuCostPerMessage,
  after: CpuCostPerMessage,
  messages: number,
): CpuCostPerMessage {
  return eachPart((part) => ((after[part] - before[part]) * 1000) / messages);
}

/** Uses the median because JIT compilation inflates the first window. */
export function medianCost(costs: readonly CpuCostPerMessage[]): CpuCostPerMessage {
  return eachPart((part) => median(costs.map((cost) => cost[part])));
}

export function totalMessageCost(cost: CpuCostPerMessage): number {
  return PARTS.reduce((sum, part) => sum + cost[part], 0);
}

function eachPart(compute: (part: (typeof PARTS)[number]) => number): CpuCostPerMessage {
  const [loop, verification, redis, load] = PARTS.map(compute) as [number, number, number, number];
  return { event_loop: loop, verification, redis, load };
}
