import { setTimeout as delay } from 'node:timers/promises';
import { readCpuMs, readKernelMs } from '../process-cost.ts';
import type { AlertSource } from './alert-source.ts';
import type { RunningCrowd } from './running-crowd.ts';

export interface PhasePlan {
  readonly sockets: number;
  readonly groups: number;
  /** Alerts that are raised at once. */
  readonly size: number;
  readonly everyMs: number;
}

export interface Phase {
  readonly delivered: number;
  readonly expected: number;
  /** Of the server, microseconds for each delivery. */
  readonly cpuUs: number;
  /** The part of it in which the kernel sent. */
  readonly kernelShare: number;
  /** From the request for an alert to the last of the sockets that got it, one for each alert, ascending. */
  readonly withinMs: readonly number[];
}

const DELIVERED_WITHIN_MS = 20_000;

/** @param pid of the server */
export async function runPhase(
  crowd: RunningCrowd,
  pid: number,
  source: AlertSource,
  { sockets, groups, size, everyMs }: PhasePlan,
  stop: AbortSignal,
): Promise<Phase> {
  await crowd.take();
  const [cpuBeforeMs, kernelBeforeMs] = [readCpuMs(pid), readKernelMs(pid)];
  const asked: number[] = [];
  const startedMs = performance.now();
  for (let group = 0; group < groups; group += 1) {
    await delay(Math.max(0, startedMs + group * everyMs - performance.now()), undefined, { signal: stop });
    const raised = await Promise.all(Array.from({ length: size }, () => source.raise()));
    asked.push(...raised.map(({ askedAtMs }) => askedAtMs));
  }
  const expected = sockets * groups * size;
  const deadline = performance.now() + DELIVERED_WITHIN_MS;
  do await delay(everyMs, undefined, { signal: stop });
  while ((await crowd.delivered()) < expected && performance.now() < deadline);
  const { delivered, alerts } = await crowd.take();
  const cpuMs = readCpuMs(pid) - cpuBeforeMs;
  const kernelShare = (readKernelMs(pid) - kernelBeforeMs) / cpuMs;
  const withinMs = asked.map((askedAtMs, index) => (alerts[index]?.lastAtMs ?? Infinity) - askedAtMs);
  return {
    ...{ delivered, expected, kernelShare },
    cpuUs: (cpuMs * 1000) / Math.max(1, delivered),
    withinMs: withinMs.sort((a, b) => a - b),
  };
}
