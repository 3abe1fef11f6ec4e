import { workerData } from 'node:worker_threads';
import { HttpLoadConnection } from '../../../testbed/load/http-connection.ts';
import { serveThread } from '../../../testbed/load/thread.ts';
import { Counts, sum } from '../../../testbed/report/statistics.ts';
import { readThreadCpuMs } from '../process-cost.ts';

/**
 * Closed-loop flood that ignores Retry-After and reconnects when the server closes a connection. It runs in a worker
 * thread, so that it does not delay the legitimate devices' event loop.
 */
export interface FloodSender {
  readonly localAddress: string;
  /** Sent in a cycle. */
  readonly requests: readonly Uint8Array[];
}

const { port, senders } = workerData as { readonly port: number; readonly senders: readonly FloodSender[] };
const statuses = new Counts<number>();
const [startedMs, startCpuMs] = [performance.now(), readThreadCpuMs()];
let isStopped = false;

async function flood(sender: FloodSender): Promise<void> {
  const requests = sender.requests.map((bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  let sent = 0;
  const connection = new HttpLoadConnection(
    { port, localAddress: sender.localAddress },
    {
      next: () => (isStopped ? undefined : requests[sent++ % requests.length]),
      replied: ({ status }) => statuses.add(status),
      ended: () => void (isStopped || flood(sender)),
    },
  );
  await connection.open();
  connection.resume();
}

/** Returns the responses per second and by status, and the CPU cores that the flood used. */
function stop(): { perS: number; statuses: ReadonlyMap<number, number>; cores: number } {
  isStopped = true;
  const elapsedMs = performance.now() - startedMs;
  const cores = (readThreadCpuMs() - startCpuMs) / elapsedMs;
  return { perS: (sum(statuses.values()) * 1000) / elapsedMs, statuses, cores };
}

export type FloodCommands = { readonly stop: typeof stop };
await Promise.all(senders.map(flood));
serveThread({ stop });
