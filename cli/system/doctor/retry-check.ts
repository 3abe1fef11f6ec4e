import { setTimeout as delay } from 'node:timers/promises';
import { isProblem, type Finding } from './finding.ts';

const RETRY_INTERVAL_MS = 250;

/**
 * Repeats a check until it has no transient findings (such as a lease handover) or the timeout expires. Returns the
 * last findings.
 */
export async function retryCheck(
  timeoutMs: number,
  check: () => Promise<readonly Finding[]>,
  isTransient: (finding: Finding) => boolean = isProblem,
): Promise<readonly Finding[]> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const findings = await check();
    if (!findings.some(isTransient) || performance.now() > deadlineMs) return findings;
    await delay(RETRY_INTERVAL_MS);
  }
}
