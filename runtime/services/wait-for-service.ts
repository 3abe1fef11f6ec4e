import { fetchText } from '../../platform/http/request-service.ts';
import type { RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { sayWhileWaiting } from '../process/while-waiting.ts';

const PROBE_TIMEOUT_MS = 2000;
/** What a worker answers that has started, and whose other loops work. */
const ONLY_LOOPS_FAIL = /^(the loop "[^"]+" fails(; |$))+$/;
/** A loop that meets a damaged table fails for good. That must not keep the gateway, the backups and `doctor` away. */
const FAILING_LOOPS_WAIT_MS = 20_000;

export interface StartedService {
  readonly name: string;
  /** Its process, which may run other services too. */
  readonly running: RunningProcess;
  readonly adminPort: number;
}

/**
 * Waits for `/readyz`, and throws with the last output if the process exits. Has no deadline: giving up on a slow
 * service would also stop those that already deliver alerts.
 */
export async function waitForService(
  { name, running, adminPort }: StartedService,
  logPath: string,
  print: (line: string) => void,
): Promise<void> {
  let reason = `it has not answered on port ${adminPort} yet`;
  const goOnAtMs = performance.now() + FAILING_LOOPS_WAIT_MS;
  const isReady = async (): Promise<boolean> => {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    const { status, text } = await fetchText(`http://127.0.0.1:${adminPort}/readyz`, { signal });
    reason = text.trim().replaceAll('\n', '; ');
    if (status === 200) return true;
    if (performance.now() < goOnAtMs || !ONLY_LOOPS_FAIL.test(reason)) return false;
    print(`Going on, although in the ${name} ${reason}. Run "telltale doctor", and see ${logPath}.`);
    return true;
  };
  const describe = (): string => `the ${name} to become ready (${reason}); see ${logPath}`;
  await sayWhileWaiting(waitUntilReady(running, isReady, Infinity), describe, print);
}
