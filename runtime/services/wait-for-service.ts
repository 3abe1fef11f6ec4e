import { fetchText } from '../../platform/http/request-service.ts';
import type { RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { sayWhileWaiting } from '../process/while-waiting.ts';

const PROBE_TIMEOUT_MS = 2000;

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
  const isReady = async (): Promise<boolean> => {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    const { status, text } = await fetchText(`http://127.0.0.1:${adminPort}/readyz`, { signal });
    reason = text.trim().replaceAll('\n', '; ');
    return status === 200;
  };
  const describe = (): string => `the ${name} to become ready (${reason}); see ${logPath}`;
  await sayWhileWaiting(waitUntilReady(running, isReady, Infinity), describe, print);
}
