import type { ReadySend } from '../../../core/notifications/choose-sends.ts';
import { reconcileNotifications } from '../../../core/notifications/reconcile.ts';
import type { StormWindow } from '../../../core/notifications/storm.ts';
import { nameBasedId } from '../../../platform/crypto/name-based-id.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Directory } from '../directory/directory.ts';
import type { NotifierMetrics } from '../metrics.ts';
import { hasWaiting, type AlertLogs, type Partition, type Series } from './alert-logs.ts';
import type { ChannelScheduler, Ready } from './channel-scheduler.ts';
import { ROUTES, type LiveRouting } from './live-routing.ts';

export interface ReadyAlert extends Ready {
  readonly partition: Partition;
  readonly send: ReadySend;
}

export interface ReconcilerContext {
  readonly logs: AlertLogs;
  readonly routing: LiveRouting;
  readonly directory: Directory;
  readonly scheduler: Pick<ChannelScheduler<ReadyAlert>, 'put' | 'remove'>;
  readonly metrics: NotifierMetrics;
  readonly log: Logger;
}

/** Work that can wait gets this long in each step, so that it never delays a new alert by more. */
const BACKGROUND_SLICE_MS = 10;
const RETRY_AFTER_ERROR_MS = 10_000;

const idOf = (name: readonly unknown[]): string => nameBasedId(JSON.stringify(name));

/** Runs `reconcile` on the partitions that something has changed, and offers what they want sent to the scheduler. */
export class Reconciler {
  readonly #context: ReconcilerContext;
  readonly #dirty = new Set<Partition>();
  /** Subscribers, and everything after a configuration change. */
  readonly #background = new Set<Partition>();
  readonly #timers = new Map<Partition, number>();
  readonly #offered = new Map<Partition, readonly ReadyAlert[]>();
  readonly #storms = new Map<string, StormWindow>();
  #nextTimerMs = Infinity;

  constructor(context: ReconcilerContext) {
    this.#context = context;
  }

  get nextTimerMs(): number {
    return this.#nextTimerMs;
  }

  get isBehind(): boolean {
    return this.#dirty.size + this.#background.size > 0;
  }

  isCurrent(partition: Partition): boolean {
    return !this.#dirty.has(partition) && !this.#background.has(partition);
  }

  mark(partition: Partition): void {
    (partition.name === ROUTES ? this.#dirty : this.#background).add(partition);
  }

  markSeries(series: Series): void {
    for (const partition of this.#partitionsOf(series)) this.mark(partition);
  }

  wakeAt(partition: Partition, atMs: number): void {
    if (atMs >= (this.#timers.get(partition) ?? Infinity)) return;
    this.#timers.set(partition, atMs);
    this.#nextTimerMs = Math.min(this.#nextTimerMs, atMs);
  }

  forget(partition: Partition): void {
    for (const collection of [this.#dirty, this.#background, this.#timers, this.#offered]) collection.delete(partition);
  }

  run(nowMs: number): void {
    this.#followRouting(nowMs);
    this.#fireTimers(nowMs);
    for (const partition of this.#dirty) this.#reconcile(partition, nowMs);
  }

  /** One time slice of the work that can wait. */
  runBackground(nowMs: number): void {
    const untilMs = performance.now() + BACKGROUND_SLICE_MS;
    for (const partition of this.#background) {
      this.#reconcile(partition, nowMs);
      if (performance.now() > untilMs) break;
    }
  }

  #followRouting(nowMs: number): void {
    const change = this.#context.routing.update(nowMs);
    if (change === undefined) return;
    for (const series of this.#context.logs.series) {
      for (const partition of this.#partitionsOf(series)) {
        if (!hasWaiting(partition)) {
          if (change === 'configuration') this.#background.add(partition);
        } else this.mark(partition);
      }
    }
  }

  #fireTimers(nowMs: number): void {
    if (nowMs < this.#nextTimerMs) return;
    this.#nextTimerMs = Infinity;
    for (const [partition, atMs] of this.#timers) {
      if (atMs > nowMs) this.#nextTimerMs = Math.min(this.#nextTimerMs, atMs);
      else {
        this.#timers.delete(partition);
        this.mark(partition);
      }
    }
  }

  #partitionsOf(series: Series): readonly Partition[] {
    const { logs, directory } = this.#context;
    const isPublic = series.alerts.some((alert) => alert.isPublic === true);
    const names = new Set([ROUTES, ...series.partitions.keys(), ...(isPublic ? directory.subscribers.keys() : [])]);
    return [...names].map((name) => logs.partition(series, name));
  }

  #reconcile(partition: Partition, nowMs: number): void {
    const before = this.#offered.get(partition) ?? [];
    this.forget(partition);
    let sends: readonly ReadySend[] = [];
    try {
      sends = this.#apply(partition, nowMs);
    } catch (error) {
      // One alert that cannot be reconciled must not stop the others.
      this.#context.log.error({ err: error, alert: partition.series.key }, 'notifications could not be planned');
      this.wakeAt(partition, nowMs + RETRY_AFTER_ERROR_MS);
    }
    const offered = sends.map((send) => toReady(partition, send));
    const ids = new Set(offered.map(({ id }) => id));
    for (const ready of before) if (!ids.has(ready.id)) this.#context.scheduler.remove(ready);
    for (const ready of offered) this.#context.scheduler.put(ready);
    if (offered.length > 0) this.#offered.set(partition, offered);
  }

  #apply(partition: Partition, nowMs: number): readonly ReadySend[] {
    const { logs, routing, metrics } = this.#context;
    const { series, name, deliveries, progress } = partition;
    const { log, sends, wakeMs, storms } = reconcileNotifications({
      alerts: series.alerts,
      routing: routing.of(name),
      log: { deliveries: [...deliveries.values()], progress },
      storms: this.#storms,
      nowMs,
      idOf,
    });
    const remaining = new Set(log.deliveries.map(({ id }) => id));
    for (const id of deliveries.keys()) if (!remaining.has(id)) logs.dropDelivery(partition, id);
    for (const delivery of log.deliveries) {
      if (!deliveries.has(delivery.id)) metrics.planned.inc();
      if (deliveries.get(delivery.id) !== delivery) logs.putDelivery(partition, delivery);
    }
    for (const [alert, next] of Object.entries(log.progress)) {
      if (name === ROUTES && progress[alert] !== next) logs.putProgress({ alert, progress: next });
    }
    for (const [key, window] of storms) this.#storms.set(key, window);
    this.wakeAt(partition, wakeMs);
    return sends;
  }
}

function toReady(partition: Partition, send: ReadySend): ReadyAlert {
  const { id, channel, attempts, purpose, route, recipient, addresses } = send.delivery;
  const group = purpose === 'summary' ? JSON.stringify([route, recipient, addresses]) : undefined;
  const { priority, deadlineMs, reason } = send;
  const isUpdate = route === null && reason === 'worsened';
  return { id, channel, priority, deadlineMs, isUpdate, isRetry: attempts > 0, group, partition, send };
}
