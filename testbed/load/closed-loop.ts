import { parseTelemetryReply } from '../../firmware-sim/transport/parse-reply.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { Counts, Latencies, sum } from '../report/statistics.ts';
import type { Connect } from './http-connection.ts';
import type { HttpReply } from './reply-reader.ts';

/** Device keys are imported first, and JIT compilation competes for the cores for about 8 s of load. */
export const INGEST_WARM_UP_MS = 10_000;
/** Timeout for requests still in flight after the window. */
const LAST_REPLY_DEADLINE_MS = 10_000;

export interface ClosedLoopOptions {
  readonly connect: Connect;
  /** Requests per connection, in send order. */
  readonly requests: readonly (readonly Buffer[])[];
  readonly warmUpMs: number;
  readonly windowMs: number;
  /** Returns `ranOut` instead of throwing if the requests do not last until the end of the window. */
  readonly mayRunOut?: boolean;
  readonly stop: AbortSignal;
}

/** Sends each connection's next request as soon as it has a reply, throughout the warm-up and the window. */
export async function runClosedLoop({ connect, requests, warmUpMs, windowMs, mayRunOut, stop }: ClosedLoopOptions) {
  const result = {
    /** Accepted requests, including those outside the window. */
    accepted: 0,
    /** Of the requests accepted within the window. */
    latencies: new Latencies(),
    /** Requests without a 202, by error code or connection error. */
    failures: new Counts<string>(),
    ranOut: false,
  };
  let [fromMs, toMs, running] = [0, 0, requests.length];
  let finish: () => void;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const connections = requests.map((own, index) => {
    let sent = 0;
    return connect(index, {
      next: () => {
        if (performance.now() >= toMs) return undefined;
        result.ranOut ||= sent === own.length;
        return own[sent++];
      },
      replied: (reply, sentAtMs, nowMs) => {
        if (reply.status !== 202) return result.failures.add(errorCodeOf(reply));
        result.accepted += 1;
        if (nowMs >= fromMs && nowMs < toMs) result.latencies.record(nowMs - sentAtMs);
      },
      broken: (reason) => result.failures.add(reason),
      ended: () => {
        if (--running === 0) finish();
      },
    });
  });
  await Promise.all(connections.map((connection) => connection.open()));
  const abort = () => connections.forEach((connection) => connection.abort('no reply'));
  const deadline = setTimeout(abort, warmUpMs + windowMs + LAST_REPLY_DEADLINE_MS);
  stop.addEventListener('abort', abort, { once: true });
  fromMs = performance.now() + warmUpMs;
  toMs = fromMs + windowMs;
  for (const connection of connections) connection.resume();
  await finished;
  clearTimeout(deadline);
  stop.removeEventListener('abort', abort);
  stop.throwIfAborted();
  if (result.ranOut && mayRunOut !== true) {
    throw new CommandFailure(
      `The requests ran out before the window ended: ${sum(requests.map(({ length }) => length))} were signed, and none is sent twice. This machine is faster than the supply was made for.`,
    );
  }
  return { ...result, acceptedPerS: (result.latencies.count * 1000) / windowMs };
}

function errorCodeOf(reply: HttpReply): string {
  const delivery = parseTelemetryReply({ ...reply, retryAfter: undefined });
  return 'code' in delivery ? delivery.code : `status ${reply.status}`;
}
