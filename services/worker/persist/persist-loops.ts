import { passOverShards } from '../lease/leased-pass.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';
import { givingWay, type Precedence } from './give-way.ts';
import type { Storing } from './storing.ts';

/** One sample of each device's clock in this time: fifteen of them are two and a half minutes of a busy device. */
const STORE_CLOCKS_EVERY_MS = 10_000;

/** The loops that store readings, one lane per group of shards. */
export function createPersistLoops(
  context: WorkerContext,
  storing: Storing,
  precedence: Precedence,
): readonly WorkerLoop[] {
  const { config, leases, shards } = context;
  const lanes = Array.from({ length: config.TELLTALE_WORKER_PERSIST_LANES }, (_, lane) => {
    const own = shards.filter((shard) => shard % config.TELLTALE_WORKER_PERSIST_LANES === lane);
    const pass = givingWay((mine: ReadonlyMap<number, number>, stop) => storing.pass(lane, mine, stop), precedence);
    return { name: `persist ${lane}`, pass: passOverShards(leases, own, pass) };
  });
  return [...lanes, { name: 'clocks', pauseMs: STORE_CLOCKS_EVERY_MS, pass: () => storing.flushClocks() }];
}
