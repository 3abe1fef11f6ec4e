import { setTimeout as delay } from 'node:timers/promises';
import { readCpuMs, readKernelCpuMs } from '../process-cost.ts';
import type { AlertGenerator } from './alert-source.ts';
import type { SubscriberThread } from './subscriber-thread.ts';

export interface FanOutPlan {
  readonly sockets: number;
  readonly groups: number;
  /** Alerts raised together in each group. */
  readonly size: number;
  readonly everyMs: number;
}

export interface FanOutResult {
  readonly delivered: number;
  readonly expected: number;
  /** Server CPU time per delivery, in microseconds. */
  readonly cpuUs: number;
  /** Share of that CPU time spent in the kernel. */
  readonly kernelShare: number;
  /** Per alert, the time from raising it to its delivery on the last socket; sorted ascending. */
  readonly withinMs: readonly number[];
}

const DELIVERED_WITHIN_MS = 20_000;

/**
 * Raises groups of alerts and measures their delivery.
 * @param pid process id of the server
 */
export async function measureFanOut(
  subscribers: SubscriberThread,
  pid: number,
  source: AlertGenerator,
  { sockets, groups, size, everyMs }: FanOutPlan,
  stop: AbortSignal,
): Promise<FanOutResult> {
  await subscribers.take();
  const [cpuBeforeMs, kernelBeforeMs] = [readCpuMs(pid), readKernelCpuMs(pid)];
  const raisedTimes: number[] = [];
  const startedMs = performance.now();
  for (let group = 0; group < groups; group += 1) {
    await delay(Math.max(0, startedMs + group * everyMs - performance.now()), undefined, { signal: stop });
    const raised = await Promise.all(Array.from({ length: size }, () => source.raise()));
    raisedTimes.push(...raised.map(({ askedAtMs }) => askedAtMs));
  }
  const expected = sockets * groups * size;
  const deadline = performance.now() + DELIVERED_WITHIN_MS;
  do await delay(everyMs, undefined, { signal: stop });
  while ((await subscribers.delivered()) < expected && performance.now() < deadline);
  const { delivered, alerts } = await subscribers.take();
  const cpuMs = readCpuMs(pid) - cpuBeforeMs;
  const kernelShare = (readKernelCpuMs(pid) - kernelBeforeMs) / cpuMs;
  const withinMs = raisedTimes.map((askedAtMs, index) => (alerts[index]?.lastAtMs ?? Infinity) - askedAtMs);
  return {
    ...{ delivered, expected, kernelShare },
    cpuUs: (cpuMs * 1000) / Math.max(1, delivered),
    withinMs: withinMs.sort((a, b) => a - b),
  };
}
