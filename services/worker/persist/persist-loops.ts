import { withHeldShards } from '../lease/leased-pass.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';
import { throttleWhileDetectionLags, type WorkerLagGetters } from './throttle.ts';
import type { StorageThread } from './storage-thread.ts';

/** Each flush stores one clock sample per device, so the 15 retained samples cover 2.5 minutes. */
const FLUSH_CLOCKS_INTERVAL_MS = 10_000;

/** The loops that store readings, one lane per group of shards. */
export function createPersistLoops(
  context: WorkerContext,
  storage: StorageThread,
  lags: WorkerLagGetters,
): readonly WorkerLoop[] {
  const { config, leases, shards } = context;
  const lanes = Array.from({ length: config.TELLTALE_WORKER_PERSIST_LANES }, (_, lane) => {
    const own = shards.filter((shard) => shard % config.TELLTALE_WORKER_PERSIST_LANES === lane);
    const pass = throttleWhileDetectionLags(
      (held: ReadonlyMap<number, number>, stop) => storage.pass(lane, held, stop),
      lags,
    );
    return { name: `persist ${lane}`, pass: withHeldShards(leases, own, pass) };
  });
  return [...lanes, { name: 'clocks', pauseMs: FLUSH_CLOCKS_INTERVAL_MS, pass: () => storage.flushClocks() }];
}
