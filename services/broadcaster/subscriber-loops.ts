import type { ServerMessage } from '../../contracts/alerts/alert-stream.ts';
import type { ConnectionPolicy } from './access/connection-policy.ts';
import type { FilterSet, FilterSets } from './delivery/filter-sets.ts';
import type { AlertStream } from './stream/alert-stream.ts';

/** The connections of one transport: WebSocket or server-sent events. */
interface Connections {
  /** Sends a heartbeat to the set's live subscribers. */
  heartbeat(set: FilterSet, text: string): void;
  /** Closes connections that timed out or whose token expired. */
  checkTimeouts(): void;
}

export interface SubscriberLoopOptions {
  readonly stream: Pick<AlertStream, 'window' | 'alive'>;
  readonly sets: FilterSets;
  readonly targets: readonly Connections[];
  readonly policy: ConnectionPolicy;
  readonly heartbeatS: number;
}

const TIMEOUT_CHECK_INTERVAL_MS = 500;
const JWKS_RELOAD_INTERVAL_MS = 5000;

/** Starts the timers for heartbeats, connection timeouts and JWKS reloading. */
export function startSubscriberLoops({ stream, sets, targets, policy, heartbeatS }: SubscriberLoopOptions): {
  close: () => void;
} {
  let wasAlive = stream.alive;
  const sendHeartbeats = (sets: Iterable<FilterSet>): void => {
    const { epoch, end } = stream.window;
    const message: ServerMessage = {
      type: 'heartbeat',
      epoch,
      cursor: `${end.ms}-${end.seq}`,
      live: stream.alive,
    };
    const text = JSON.stringify(message);
    for (const set of sets) {
      for (const target of targets) target.heartbeat(set, text);
    }
  };
  const check = (): void => {
    for (const target of targets) target.checkTimeouts();
    // Report a change of the stream's state immediately instead of at the next heartbeat.
    if (stream.alive !== wasAlive) sendHeartbeats(sets.idleSince(Infinity));
    wasAlive = stream.alive;
  };
  const timers = [
    // Alerts also count as heartbeats. The longest silence is therefore 1.5 intervals.
    setInterval(() => sendHeartbeats(sets.idleSince(performance.now() - (heartbeatS * 1000) / 2)), heartbeatS * 1000),
    setInterval(check, TIMEOUT_CHECK_INTERVAL_MS),
    setInterval(() => policy.tokens?.reload(), JWKS_RELOAD_INTERVAL_MS),
  ];
  return { close: () => timers.forEach((timer) => clearInterval(timer)) };
}
