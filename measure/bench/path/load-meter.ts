import { sum } from '../../../testbed/report/statistics.ts';
import { startCpuMeter } from '../cost-by-part.ts';
import { readCpuMs, readMachineCpuMs, readFamilyCpuMs } from '../process-cost.ts';
import type { ComponentPids } from '../bench-stack.ts';
import type { LagMonitor } from './lag-monitor.ts';

export type MeteredLoad = ReturnType<ReturnType<typeof startLoadMeter>>;

/** Starts measuring a period of load, which the returned function ends. */
export function startLoadMeter(pids: ComponentPids, load: { readonly accepted: number }, lags: LagMonitor) {
  const [sinceMs, machineMs, acceptedBefore] = [performance.now(), readMachineCpuMs(), load.accepted];
  const readUsEach = startCpuMeter(() => ({
    load: readCpuMs(process.pid),
    ingest: readCpuMs(pids.ingest),
    redis: readCpuMs(pids.redis),
    worker: readCpuMs(pids.worker),
    postgres: readFamilyCpuMs([pids.postgres]),
  }));
  return () => {
    const [tookMs, messages, seen] = [performance.now() - sinceMs, load.accepted - acceptedBefore, lags.since(sinceMs)];
    const usPerMessage = readUsEach(messages);
    const usedMs = (sum(Object.values(usPerMessage)) * messages) / 1000;
    return {
      messagesPerS: (messages * 1000) / tookMs,
      usPerMessage,
      /** CPU cores used by other programs. */
      coresElsewhere: Math.max(0, readMachineCpuMs() - machineMs - usedMs) / tookMs,
      /** Maximum lags. */
      detectLagS: Math.max(0, ...seen.map(({ detectS }) => detectS)),
      storeLagS: Math.max(0, ...seen.map(({ storeS }) => storeS)),
    };
  };
}
