import { signal } from '@preact/signals';
import type { WebSocketConstructor, WebSocketLike } from '../../clients/js/src/globals.ts';
import { AlertClient, type AlertMessage } from '../../clients/js/src/index.ts';
import { sessionsApi } from '../../contracts/api/endpoints/sessions.ts';
import { evictOldest } from '../../core/memory/evict-oldest.ts';
import { callApi } from '../api/api.ts';
import { serverNowMs } from '../api/clock.ts';
import { withRaiseTime, type LatestAlertMessage } from './raise-time.ts';

export type AlertStreamStatus =
  | { readonly state: 'connecting' }
  | { readonly state: 'live' }
  /** `since` is when the connection was lost; null if it was never established. */
  | { readonly state: 'disconnected'; readonly since: number | null };

export const alertStreamStatus = signal<AlertStreamStatus>({ state: 'connecting' });

/** Incremented whenever alerts may have changed; alert lists reload in response. */
export const alertChangeCount = signal(0);

/** The latest alert transition, for screen reader announcements. */
export const latestTransition = signal<AlertMessage | undefined>(undefined);

/** The latest frame of each recent alert, for when the API cannot list alerts. It changes with `alertChangeCount`. */
export const latestAlertMessages = new Map<string, LatestAlertMessage>();
const MAX_FRAMES = 1000;

const CHANGE_THROTTLE_MS = 500;
let client: AlertClient | undefined;
/** The stream is reported as disconnected only after this long without a connection. */
const DISCONNECT_GRACE_MS = 2500;

export function connectAlertStream(): void {
  if (client !== undefined) return;
  const token = async (): Promise<string> => (await callApi(sessionsApi.getAlertsToken)).token;
  const url = new URL('/ws/alerts', location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  const stream = new AlertClient({
    url: url.href,
    filters: [{ status: ['Actual', 'Exercise', 'Test'] }],
    token,
    WebSocket: createAuthenticatedWebSocket(token),
  });
  client = stream;
  let isReceiving = true;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const update = (): void => {
    if (stream.state === 'live' && isReceiving) {
      clearTimeout(timer);
      timer = undefined;
      alertStreamStatus.value = { state: 'live' };
    } else if (alertStreamStatus.value.state !== 'disconnected' && timer === undefined) {
      const since = alertStreamStatus.value.state === 'live' ? serverNowMs() : null;
      timer = setTimeout(() => {
        timer = undefined;
        if (client === stream) alertStreamStatus.value = { state: 'disconnected', since };
      }, DISCONNECT_GRACE_MS);
    }
  };
  let notifiedAt = -Infinity;
  let throttleTimer: ReturnType<typeof setTimeout> | undefined;
  /** Throttled to twice a second, because every change reloads the alert lists. */
  const notifyChange = (): void => {
    const waitMs = notifiedAt + CHANGE_THROTTLE_MS - performance.now();
    if (waitMs > 0) {
      throttleTimer ??= setTimeout(() => {
        throttleTimer = undefined;
        notifyChange();
      }, waitMs);
      return;
    }
    notifiedAt = performance.now();
    alertChangeCount.value++;
  };
  stream.on('state', (state) => {
    update();
    if (state === 'live') notifyChange();
  });
  stream.on('hearing', (heard) => {
    isReceiving = heard;
    update();
    if (heard) notifyChange();
  });
  stream.on('gap', () => {
    // An alert may have ended in the gap.
    latestAlertMessages.clear();
    notifyChange();
  });
  stream.on('alert', (alert) => {
    const latest = withRaiseTime(alert, latestAlertMessages.get(alert.alert_id));
    latestAlertMessages.delete(alert.alert_id);
    evictOldest(latestAlertMessages, MAX_FRAMES);
    latestAlertMessages.set(alert.alert_id, latest);
    latestTransition.value = alert;
    notifyChange();
  });
  update();
}

export function disconnectAlertStream(): void {
  client?.close();
  client = undefined;
  latestAlertMessages.clear();
  alertStreamStatus.value = { state: 'connecting' };
}

export function reconnectAlertStream(): void {
  client?.reconnectNow();
}

/**
 * A WebSocket that authenticates in its handshake. It fetches a token first and sends it as a subprotocol, the only
 * handshake header that a browser can set.
 */
function createAuthenticatedWebSocket(token: () => Promise<string>): WebSocketConstructor {
  return class AuthenticatedSocket implements WebSocketLike {
    onopen: WebSocketLike['onopen'] = null;
    onmessage: WebSocketLike['onmessage'] = null;
    onclose: WebSocketLike['onclose'] = null;
    onerror: WebSocketLike['onerror'] = null;
    #socket: WebSocket | undefined;
    #isClosed = false;

    constructor(url: string, protocols: string[] = []) {
      token().then(
        (text) => {
          if (!this.#isClosed) this.#open(url, [...protocols, `bearer.${text}`]);
        },
        () => {
          if (!this.#isClosed) this.onclose?.({ code: 1006 } as never);
        },
      );
    }

    send(data: string): void {
      this.#socket?.send(data);
    }

    close(code?: number, reason?: string): void {
      this.#isClosed = true;
      this.#socket?.close(code, reason);
    }

    #open(url: string, protocols: string[]): void {
      const socket = new WebSocket(url, protocols);
      socket.onopen = (event) => this.onopen?.(event as never);
      socket.onmessage = (event) => this.onmessage?.(event as never);
      socket.onclose = (event) => this.onclose?.(event as never);
      socket.onerror = (event) => this.onerror?.(event as never);
      this.#socket = socket;
    }
  };
}
