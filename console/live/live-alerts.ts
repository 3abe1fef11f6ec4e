import { signal } from '@preact/signals';
import { AlertClient, type AlertMessage } from '../../clients/js/src/index.ts';
import { alertsTokenSchema } from '../../contracts/api/sessions.ts';
import { evictOldest } from '../../core/memory/evict-oldest.ts';
import { ask } from '../api/api.ts';
import { nowMs } from '../api/clock.ts';
import { signedSocket } from './signed-socket.ts';

/** What the console hears, over `/ws/alerts` of its own origin. */

export type Hearing =
  | { readonly state: 'connecting' }
  | { readonly state: 'live' }
  /** No alert means nothing since then; null when nothing was heard yet. */
  | { readonly state: 'deaf'; readonly since: number | null };

export const hearing = signal<Hearing>({ state: 'connecting' });

/** Counts what may have changed alerts: lists of them are loaded anew. */
export const alertChanges = signal(0);

/** The last transition, to be read out. */
export const newest = signal<AlertMessage | undefined>(undefined);

/** The latest frame of each recent alert, for when the API cannot list alerts. It changes with `alertChanges`. */
export const latestFrames = new Map<string, AlertMessage>();
const MAX_FRAMES = 1000;

const CHANGES_MS = 500;
let client: AlertClient | undefined;
/** Behind this many milliseconds without a connection the console calls itself deaf. */
const PATIENCE_MS = 2500;

export function listen(): void {
  if (client !== undefined) return;
  const token = async (): Promise<string> =>
    (await ask(alertsTokenSchema, '/v1/sessions/alerts-token', { method: 'POST' })).token;
  const url = new URL('/ws/alerts', location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  const listening = new AlertClient({
    url: url.href,
    filters: [{ status: ['Actual', 'Exercise', 'Test'] }],
    token,
    WebSocket: signedSocket(token),
  });
  client = listening;
  let isHeard = true;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const update = (): void => {
    if (listening.state === 'live' && isHeard) {
      clearTimeout(timer);
      timer = undefined;
      hearing.value = { state: 'live' };
    } else if (hearing.value.state !== 'deaf' && timer === undefined) {
      const since = hearing.value.state === 'live' ? nowMs() : null;
      timer = setTimeout(() => {
        timer = undefined;
        if (client === listening) hearing.value = { state: 'deaf', since };
      }, PATIENCE_MS);
    }
  };
  let toldAt = -Infinity;
  let later: ReturnType<typeof setTimeout> | undefined;
  /** At once, but in a storm of alerts twice a second: each time lists are loaded anew. */
  const changed = (): void => {
    const waitMs = toldAt + CHANGES_MS - performance.now();
    if (waitMs > 0) {
      later ??= setTimeout(() => {
        later = undefined;
        changed();
      }, waitMs);
      return;
    }
    toldAt = performance.now();
    alertChanges.value++;
  };
  listening.on('state', (state) => {
    update();
    if (state === 'live') changed();
  });
  listening.on('hearing', (heard) => {
    isHeard = heard;
    update();
    if (heard) changed();
  });
  listening.on('gap', () => {
    // An alert may have ended in the gap.
    latestFrames.clear();
    changed();
  });
  listening.on('alert', (alert) => {
    latestFrames.delete(alert.alert_id);
    evictOldest(latestFrames, MAX_FRAMES);
    latestFrames.set(alert.alert_id, alert);
    newest.value = alert;
    changed();
  });
  update();
}

export function stopListening(): void {
  client?.close();
  client = undefined;
  latestFrames.clear();
  hearing.value = { state: 'connecting' };
}

export function listenNow(): void {
  client?.reconnectNow();
}
