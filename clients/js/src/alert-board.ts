import { isNewerVersion } from '../../../core/alerts/newer-version.ts';
import type { AlertClient } from './alert-client.ts';
import { Backoff } from './backoff.ts';
import type { ClientEvents } from './client-types.ts';
import { isPositionBefore, type ActiveAlerts, type AlertMessage, type Transition } from './messages.ts';
import { Timers } from './timers.ts';

/** The part of `AlertClient` that `AlertBoard` uses. */
export type FollowedClient = Pick<AlertClient, 'active' | 'on' | 'place' | 'state'> & {
  readonly isRestricted?: boolean;
};

const RETRY = { min_ms: 1000, max_ms: 30_000 };

/**
 * The active alerts that match a client's filters, for a list or a map. Fetches a snapshot at start, after a gap and
 * after a filter change, then applies the transitions that arrived during the fetch.
 */
export class AlertBoard {
  readonly #client: FollowedClient;
  readonly #onChange: (board: AlertBoard) => void;
  readonly #unsubscribers: (() => void)[];
  readonly #timers = new Timers<'retry'>();
  readonly #backoff = new Backoff(RETRY.min_ms, RETRY.max_ms);
  #alerts = new Map<string, Transition>();
  #isComplete = false;
  #lastAlert: AlertMessage | undefined;
  /** Transitions received while a snapshot is being fetched; undefined if no fetch is in progress. */
  #buffered: AlertMessage[] | undefined;

  /** @param onChange called whenever `alerts` or `isComplete` changes */
  constructor(client: FollowedClient, onChange: (board: AlertBoard) => void) {
    this.#client = client;
    this.#onChange = onChange;
    const on = <Type extends keyof ClientEvents>(type: Type, listener: (event: ClientEvents[Type]) => void) =>
      client.on(type, listener);
    this.#unsubscribers = [
      on('alert', (alert) => this.#onAlert(alert)),
      on('gap', () => {
        this.#lastAlert = undefined;
        this.#refresh();
      }),
      on('filters', () => this.#refresh()),
      on('restricted', () => this.#markIncomplete()),
      on('state', (state) => {
        if (state === 'live' && !this.#isComplete && this.#buffered === undefined) this.#refresh();
      }),
    ];
    if (client.state === 'live') this.#refresh();
  }

  /** The latest transition of each active alert, by alert id. */
  get alerts(): ReadonlyMap<string, Transition> {
    return this.#alerts;
  }

  /**
   * False while alerts may be missing: from the start, a gap or a filter change until the next snapshot, and while the
   * client is restricted to public alerts.
   */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  close(): void {
    for (const unsubscribe of this.#unsubscribers) unsubscribe();
    this.#timers.stopAll();
    // Discard the response of a fetch that is still in flight.
    this.#buffered = undefined;
  }

  #onAlert(alert: AlertMessage): void {
    this.#lastAlert = alert;
    this.#buffered?.push(alert);
    apply(this.#alerts, alert);
    this.#onChange(this);
  }

  #refresh(): void {
    const buffered: AlertMessage[] = [];
    this.#buffered = buffered;
    this.#timers.stop('retry');
    this.#markIncomplete();
    // A restricted client's position stays behind the alerts that it emits.
    const places = [this.#client.place, this.#lastAlert];
    this.#client.active().then(
      (snapshot) => {
        if (this.#buffered !== buffered) return;
        // Retry if the snapshot comes from a server that lags behind this client's stream position.
        const isBehind = places.some((place) => place?.epoch === snapshot.epoch && isPositionBefore(snapshot, place));
        if (isBehind) this.#scheduleRefresh();
        else this.#applySnapshot(snapshot, buffered);
      },
      () => {
        if (this.#buffered === buffered) this.#scheduleRefresh();
      },
    );
  }

  #markIncomplete(): void {
    this.#isComplete = false;
    this.#onChange(this);
  }

  #scheduleRefresh(): void {
    this.#timers.start('retry', this.#backoff.next(), () => this.#refresh());
  }

  #applySnapshot(snapshot: ActiveAlerts, buffered: readonly AlertMessage[]): void {
    this.#backoff.reset();
    this.#buffered = undefined;
    this.#alerts = new Map(snapshot.alerts.map((alert) => [alert.alert_id, alert]));
    for (const alert of buffered) {
      if (alert.epoch !== snapshot.epoch || isPositionBefore(snapshot, alert)) apply(this.#alerts, alert);
    }
    this.#isComplete = this.#client.isRestricted !== true;
    this.#onChange(this);
  }
}

const versionOf = ({ version, decided_us: decidedUs }: Transition) => ({ version, publishedMs: decidedUs / 1000 });

function apply(alerts: Map<string, Transition>, alert: AlertMessage): void {
  const known = alerts.get(alert.alert_id);
  if (known !== undefined && !isNewerVersion(versionOf(alert), versionOf(known))) return;
  const hasEnded = alert.kind === 'cleared' || alert.kind === 'cancelled' || alert.filter === 'leave';
  if (hasEnded) alerts.delete(alert.alert_id);
  else alerts.set(alert.alert_id, alert);
}
