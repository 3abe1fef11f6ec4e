import { policyOf } from '../../../core/notifications/choose-policy.ts';
import { noteUnwatched, sharedMessageKeyOf } from '../../../core/notifications/group.ts';
import { rewindAlert, rewindDelivery, rewindProgress } from '../../../core/notifications/rewind-times.ts';
import type { DueDelivery } from '../../../core/notifications/select-due-deliveries.ts';
import { reconcileNotifications } from '../../../core/notifications/reconcile.ts';
import type { RoutingConfig } from '../../../core/notifications/routing.ts';
import type { AlertStormWindow } from '../../../core/notifications/storm.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierMetrics } from '../metrics.ts';
import {
  hasWaitingDeliveries,
  type NotificationLogCache,
  type NotificationLogPartition,
  type RuleSubjectAlerts,
} from './notification-log-cache.ts';
import type { ChannelScheduler, QueuedMessage } from './channel-scheduler.ts';
import { ROUTE_DELIVERIES_PARTITION, type RoutingConfigProvider } from './routing-config-provider.ts';

export interface QueuedAlertMessage extends QueuedMessage {
  readonly partition: NotificationLogPartition;
  readonly send: DueDelivery;
}

export interface ReconcilerContext {
  readonly logs: NotificationLogCache;
  readonly routing: RoutingConfigProvider;
  readonly directory: RoutingDirectory;
  readonly scheduler: Pick<ChannelScheduler<QueuedAlertMessage>, 'put' | 'remove'>;
  readonly metrics: NotifierMetrics;
  readonly log: Logger;
}

/** Time slice for background work in each step, which bounds the delay to a new alert. */
const BACKGROUND_SLICE_MS = 10;
/** A call waits this long for other escalations, as the next one is minutes away. Shorter than the fallback delay. */
const CALL_GATHER_MS = 3000;
const RETRY_AFTER_ERROR_MS = 10_000;

const idOf = (name: readonly unknown[]): string => nameBasedUuid(JSON.stringify(name));

export class NotificationReconciler {
  readonly #context: ReconcilerContext;
  readonly #dirty = new Set<NotificationLogPartition>();
  /** Partitions to reconcile at low priority: those of subscribers, and all of them after a configuration change. */
  readonly #background = new Set<NotificationLogPartition>();
  /** Those whose group has changed. They have the lowest priority, and what they have offered may still be sent. */
  readonly #regrouped = new Set<NotificationLogPartition>();
  readonly #timers = new Map<NotificationLogPartition, number>();
  readonly #offered = new Map<NotificationLogPartition, readonly QueuedAlertMessage[]>();
  readonly #storms = new Map<string, AlertStormWindow>();
  #nextTimerMs = Infinity;
  #resumedMs = Infinity;

  constructor(context: ReconcilerContext) {
    this.#context = context;
  }

  get nextTimerMs(): number {
    return this.#nextTimerMs;
  }

  get isBehind(): boolean {
    return this.#dirty.size + this.#background.size + this.#regrouped.size > 0 || this.#context.logs.groups.hasChanges;
  }

  isCurrent(partition: NotificationLogPartition): boolean {
    return !this.#dirty.has(partition) && !this.#background.has(partition);
  }

  mark(partition: NotificationLogPartition): void {
    (partition.name === ROUTE_DELIVERIES_PARTITION ? this.#dirty : this.#background).add(partition);
  }

  markSeries(series: RuleSubjectAlerts): void {
    for (const partition of this.#partitionsOf(series)) this.mark(partition);
  }

  wakeAt(partition: NotificationLogPartition, atMs: number): void {
    if (atMs >= (this.#timers.get(partition) ?? Infinity)) return;
    this.#timers.set(partition, atMs);
    this.#nextTimerMs = Math.min(this.#nextTimerMs, atMs);
  }

  forget(partition: NotificationLogPartition): void {
    for (const collection of [this.#dirty, this.#background, this.#regrouped, this.#timers, this.#offered])
      collection.delete(partition);
  }

  run(nowMs: number): void {
    this.#resumedMs = Math.min(this.#resumedMs, nowMs);
    this.#followRouting(nowMs);
    this.#fireTimers(nowMs);
    for (const partition of this.#dirty) this.#reconcile(partition, nowMs);
    this.#followGroups();
  }

  /** Runs one time slice of low-priority reconciliation. */
  runBackground(nowMs: number): void {
    this.#runSlice(this.#background, nowMs);
  }

  /**
   * Runs one time slice for changed groups, and returns whether there was any work. Every message that was taken must have
   * started, or it would be offered again.
   */
  runRegrouping(nowMs: number): boolean {
    const hasWork = this.#regrouped.size > 0;
    this.#runSlice(this.#regrouped, nowMs);
    return hasWork;
  }

  #runSlice(partitions: ReadonlySet<NotificationLogPartition>, nowMs: number): void {
    const untilMs = performance.now() + BACKGROUND_SLICE_MS;
    for (const partition of partitions) {
      this.#reconcile(partition, nowMs);
      if (performance.now() > untilMs) break;
    }
  }

  #followRouting(nowMs: number): void {
    const change = this.#context.routing.update(nowMs);
    if (change === undefined) return;
    for (const series of this.#context.logs.series) {
      for (const partition of this.#partitionsOf(series)) {
        if (!hasWaitingDeliveries(partition)) {
          if (change === 'configuration') this.#background.add(partition);
        } else this.mark(partition);
      }
    }
  }

  #followGroups(): void {
    const { logs } = this.#context;
    if (!logs.groups.hasChanges) return;
    const devices = logs.groups.takeChangedDevices();
    for (const series of logs.series) {
      if (devices.has(series.alerts[0]?.subject ?? ''))
        this.#regrouped.add(logs.partition(series, ROUTE_DELIVERIES_PARTITION));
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

  #partitionsOf(series: RuleSubjectAlerts): readonly NotificationLogPartition[] {
    const { logs, directory } = this.#context;
    const isPublic = series.alerts.some((alert) => policyOf(alert).concernsSubscribers(alert));
    const names = new Set([
      ROUTE_DELIVERIES_PARTITION,
      ...series.partitions.keys(),
      ...(isPublic ? directory.subscribers.keys() : []),
    ]);
    return [...names].map((name) => logs.partition(series, name));
  }

  #reconcile(partition: NotificationLogPartition, nowMs: number): void {
    const before = this.#offered.get(partition) ?? [];
    this.forget(partition);
    let sends: readonly DueDelivery[] = [];
    try {
      sends = this.#apply(partition, nowMs);
    } catch (error) {
      // One alert that cannot be reconciled must not stop the others.
      this.#context.log.error({ err: error, alert: partition.series.key }, 'notifications could not be planned');
      this.wakeAt(partition, nowMs + RETRY_AFTER_ERROR_MS);
    }
    const offered = sends.map((send) => toReady(partition, send, this.#context.routing.of(partition.name)));
    const ids = new Set(offered.map(({ id }) => id));
    for (const ready of before) if (!ids.has(ready.id)) this.#context.scheduler.remove(ready);
    for (const ready of offered) this.#context.scheduler.put(ready);
    if (offered.length > 0) this.#offered.set(partition, offered);
  }

  #rewind(partition: NotificationLogPartition, nowMs: number): void {
    const { logs } = this.#context;
    for (const alert of partition.series.alerts) {
      const rewound = rewindAlert(alert, nowMs);
      if (rewound !== alert) logs.putAlert(rewound, nowMs);
    }
    for (const delivery of partition.deliveries.values()) {
      const rewound = rewindDelivery(delivery, nowMs);
      if (rewound !== delivery) logs.putDelivery(partition, rewound, false);
    }
    if (partition.name !== ROUTE_DELIVERIES_PARTITION) return;
    for (const [alert, before] of Object.entries(partition.progress)) {
      const progress = rewindProgress(before, nowMs);
      if (progress !== before) logs.putProgress({ alert, progress });
    }
  }

  #apply(partition: NotificationLogPartition, nowMs: number): readonly DueDelivery[] {
    const { logs, routing, metrics } = this.#context;
    this.#rewind(partition, nowMs);
    const { series, name, deliveries, progress } = partition;
    const last = series.alerts.at(-1);
    const times = { nowMs, resumedMs: this.#resumedMs };
    const noted = last && noteUnwatched(last, routing.of(name), logs.groups.isSilent(last.subject), times);
    if (noted && noted !== last) logs.putAlert(noted, nowMs);
    const { log, sends, wakeMs, storms } = reconcileNotifications({
      alerts: series.alerts,
      routing: routing.of(name),
      handovers: logs.handovers,
      groups: logs.groups,
      log: { deliveries: [...deliveries.values()], progress },
      storms: this.#storms,
      nowMs,
      resumedMs: this.#resumedMs,
      idOf,
    });
    const remaining = new Set(log.deliveries.map(({ id }) => id));
    for (const each of deliveries.values()) if (!remaining.has(each.id)) logs.dropDelivery(partition, each);
    for (const delivery of log.deliveries) {
      if (!deliveries.has(delivery.id)) metrics.planned.inc();
      if (deliveries.get(delivery.id) !== delivery) logs.putDelivery(partition, delivery);
    }
    for (const [alert, next] of Object.entries(log.progress)) {
      if (name === ROUTE_DELIVERIES_PARTITION && progress[alert] !== next) logs.putProgress({ alert, progress: next });
    }
    for (const [key, window] of storms) this.#storms.set(key, window);
    this.wakeAt(partition, wakeMs);
    return sends;
  }
}

function toReady(partition: NotificationLogPartition, send: DueDelivery, routing: RoutingConfig): QueuedAlertMessage {
  const { id, channel, attempts, route, dueMs, retryMs = 0 } = send.delivery;
  const group = sharedMessageKeyOf(send.delivery, partition.progress, routing);
  const { priority, deadlineMs, reason } = send;
  const isUpdate = route === null && reason === 'worsened';
  const isWarning =
    (reason === 'raised' || reason === 'worsened') &&
    partition.series.alerts.some((alert) => alert.id === send.delivery.alert && policyOf(alert).isUrgent);
  return {
    id,
    channel,
    priority,
    deadlineMs,
    isUpdate,
    isWarning,
    isRetry: attempts > 0,
    reason,
    group,
    gatherUntilMs: routing.channels.get(channel)?.isCall ? Math.max(dueMs, retryMs) + CALL_GATHER_MS : undefined,
    partition,
    send,
  };
}
