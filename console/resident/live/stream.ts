import { signal, type ReadonlySignal } from '@preact/signals';
import { AlertBoard, AlertClient, type FollowedClient, type Transition } from '../../../clients/js/src/index.ts';
import { earthquakeOfTransition, type EarthquakeTransition } from '../../../core/place-warning/earthquake.ts';
import type { EarthquakeLog } from '../state/earthquake-log.ts';

export interface Stream {
  /** Whether a warning would arrive on the stream now. */
  readonly isLive: ReadonlySignal<boolean>;
  /** Changes when the page should poll: after a transition, or a gap that may hide one. */
  readonly revision: ReadonlySignal<number>;
  /** The server's clock; undefined unless the stream is connected and has measured it. */
  readonly measuredMs: () => number | undefined;
}

export function openStream(log: EarthquakeLog): Stream {
  const client = new AlertClient({
    url: `${location.origin.replace(/^http/, 'ws')}/ws/alerts`,
    filters: [{ kinds: ['quorum'], status: ['Actual', 'Exercise'] }],
  });
  const [isLive, revision] = [signal(false), signal(0)];
  let isHearing = true;
  const update = (): void => void (isLive.value = client.state === 'live' && isHearing);
  followEarthquakes(client, (transitions) => {
    log.record(
      transitions.map((each) => ({ ...earthquakeOfTransition(each as EarthquakeTransition), version: each.version })),
    );
    revision.value++;
  });
  client.on('state', update);
  client.on('gap', () => revision.value++);
  client.on('hearing', (hearing) => {
    isHearing = hearing;
    update();
  });
  // The client itself reconnects on `online`.
  document.addEventListener('resume', () => client.reconnectNow());
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden) client.reconnectNow();
  });
  const measuredMs = (): number | undefined => {
    const nowMs = client.now();
    return client.state === 'live' && client.hasServerTime ? nowMs : undefined;
  };
  return { isLive, revision, measuredMs };
}

/**
 * Reports transitions in order, including ends. Holds them back while the client catches up, because a cancellation may
 * still follow a replayed warning.
 */
export function followEarthquakes(
  client: FollowedClient,
  onTransitions: (transitions: readonly Transition[]) => void,
): AlertBoard {
  const pending = new Set<Transition>();
  const report = (): void => {
    if (pending.size === 0 || client.state === 'catching-up') return;
    const transitions = [...pending];
    pending.clear();
    onTransitions(transitions);
  };
  client.on('alert', (transition) => pending.add(transition));
  client.on('state', report);
  // The board fetches the active alerts at the start and after a gap, and calls back after every transition.
  return new AlertBoard(client, ({ alerts }) => {
    for (const transition of alerts.values()) pending.add(transition);
    report();
  });
}
