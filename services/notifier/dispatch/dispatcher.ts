import { isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import type { Outage } from '../../../core/health/outage.ts';
import { continueRecurrence } from '../../../core/notifications/recurrence.ts';
import { SEND_PRIORITY } from '../../../core/notifications/select-due-deliveries.ts';
import { requeueDelivery, type Delivery } from '../../../core/notifications/delivery.ts';
import { isSeverityAtLeast } from '../../../core/notifications/route-match.ts';
import { FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import {
  endLostAlert,
  applyAlertChange,
  backfillEarlierChanges,
  type AlertChange,
  type TrackedAlert,
} from '../../../core/notifications/tracked-alert.ts';
import { isAheadMs } from '../../../core/time/clock-step.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { StoredDeliveryHistory } from '../history/read-history.ts';
import type { NotifierMetrics } from '../metrics.ts';
import type { ClaimedOutboxMessage } from '../outbox/outbox-rows.ts';
import type { SendJob } from '../send-job.ts';
import { NotificationLogCache, type StoredNotificationState } from './notification-log-cache.ts';
import { UncommittedChanges } from './changes.ts';
import type { ChannelHealth } from './channel-health.ts';
import { ChannelScheduler } from './channel-scheduler.ts';
import { createFallbackGate } from './fallback-gate.ts';
import { SendJobTracker, type StoredSendJob, type QueuedOutboxMessage } from './send-job-tracker.ts';
import { RoutingConfigProvider, type RoutingSources } from './routing-config-provider.ts';
import { NotificationReconciler, type QueuedAlertMessage } from './reconciler.ts';
import { splitIntoJobs } from './split-into-jobs.ts';

export interface DispatcherContext extends RoutingSources {
  readonly metrics: NotifierMetrics;
  readonly log: Logger;
  /** The array and each outage stay the same objects while they are unchanged. */
  readonly outages?: { readonly current: readonly Outage[] };
}

export interface ClassifiedAlertChange {
  readonly change: AlertChange;
  /** True if the change reports an actual, active earthquake. */
  readonly isPublic?: boolean | undefined;
}

const SWEEP_INTERVAL_MS = 10_000;
/** An urgent job needs several round trips to Redis, and each would wait for a slice of background work. */
const YIELD_TO_URGENT_MS = 100;

/** The coordinator's state in memory. It does no I/O: events go in, and `step` returns what to commit and send. */
export class Dispatcher {
  readonly changes = new UncommittedChanges();
  readonly logs = new NotificationLogCache(this.changes);
  readonly routing: RoutingConfigProvider;
  readonly jobs: SendJobTracker;
  /** Queued or in-flight outbox messages by id. The value is undefined for one from an earlier term. */
  readonly outbox = new Map<string, QueuedOutboxMessage | undefined>();
  readonly #scheduler = new ChannelScheduler<QueuedAlertMessage | QueuedOutboxMessage>();
  readonly #reconciler: NotificationReconciler;
  #steppedMs = 0;
  readonly #directory: DispatcherContext['directory'];
  readonly #outages: DispatcherContext['outages'];
  #sweptMs = 0;
  #yieldUntilMs = 0;

  constructor(context: DispatcherContext) {
    const { directory, metrics, log } = context;
    const { changes, logs } = this;
    const scheduler = this.#scheduler;
    const routing = new RoutingConfigProvider(context, changes);
    const reconciler = new NotificationReconciler({ logs, routing, directory, scheduler, metrics, log });
    const onOutboxDone = (id: string): void => void this.outbox.delete(id);
    this.routing = routing;
    this.#directory = directory;
    this.#outages = context.outages;
    this.#reconciler = reconciler;
    this.jobs = new SendJobTracker({ logs, routing, reconciler, scheduler, changes, metrics, onOutboxDone });
  }

  /** Restores the state from the Redis log hash. */
  restore(fields: ReadonlyMap<string, string>, nowMs: number): void {
    const valuesOf = (type: string): readonly unknown[] =>
      [...fields].flatMap(([field, json]) => (field.startsWith(`${type}|`) ? [JSON.parse(json) as unknown] : []));
    for (const alert of valuesOf('alert') as TrackedAlert[]) this.logs.putAlert(alert, nowMs);
    for (const progress of valuesOf('progress') as StoredNotificationState[]) this.logs.putProgress(progress);
    // In the order of planning, as before the restart.
    for (const delivery of (valuesOf('delivery') as Delivery[]).sort((a, b) => a.version - b.version)) {
      const partition = this.logs.partitionOf(delivery);
      if (partition !== undefined) this.logs.putDelivery(partition, delivery, false);
    }
    for (const health of valuesOf('health') as ChannelHealth[]) this.routing.restore(health);
    for (const job of valuesOf('job') as StoredSendJob[]) {
      this.jobs.restore(job);
      for (const [id, { deliveries }] of Object.entries(job.messages))
        if (deliveries.length === 0) this.outbox.set(id, undefined);
    }
    this.changes.take(nowMs);
    for (const series of this.logs.series) this.#reconciler.markSeries(series);
  }

  /** Applies an alert's stored transitions, oldest first. They may extend the known history at either end. */
  import(history: readonly ClassifiedAlertChange[], nowMs: number): void {
    const known = this.logs.findAlert(history[0]?.change.alert_id ?? '');
    const backfilled =
      known &&
      backfillEarlierChanges(
        known,
        history.map(({ change }) => change),
      );
    const alert = history.reduce(fold, backfilled);
    if (alert !== undefined && alert !== known) this.#put(alert, nowMs);
  }

  /** Applies a transition from the stream. A real alert also ends drills. */
  receive(classified: ClassifiedAlertChange, nowMs: number): void {
    const { alert_id: id, rule, subject, kind, status, severity, decided_us: decidedUs } = classified.change;
    if (kind === 'raised' && status === 'Actual' && isSeverityAtLeast(severity, 'Moderate')) {
      this.changes.realAlerts.push({ id, atMs: decidedUs / 1000 });
    }
    const known = this.logs.findAlert(id);
    const alert = fold(known, classified);
    if (alert === known) return;
    if (known !== undefined) return this.#put(alert, nowMs);
    const last = this.logs.lastOf(rule, subject);
    // Stream order, not the clock, determines which alert is the newest.
    const order = Math.max(alert.order, (last?.order ?? 0) + 1);
    const recurrence = alert.recurrence && continueRecurrence(alert.recurrence, last?.recurrence);
    this.#put({ ...alert, order, recurrence }, nowMs);
  }

  endAsLost(id: string, nowMs: number): void {
    const alert = this.logs.findAlert(id);
    if (alert?.end === null) this.#put(endLostAlert(alert, nowMs), nowMs);
  }

  /** Merges deliveries from PostgreSQL. Redis takes precedence, except for completed ones and resends. */
  merge({ alert, deliveries, progress }: StoredDeliveryHistory, nowMs: number): void {
    const routes = this.logs.partitionOf({ alert, recipient: '' });
    if (routes === undefined) return;
    const known = routes.progress[alert];
    const earlier = Object.entries(progress.routes).filter(
      ([id, { version }]) => version < (known?.routes[id]?.version ?? Infinity),
    );
    const merged = {
      // Without progress or deliveries, nobody has planned the alert: it may have come and gone during an outage.
      evaluated: known?.evaluated ?? (deliveries.length === 0 ? 0 : progress.evaluated),
      routes: { ...known?.routes, ...Object.fromEntries(earlier) },
    };
    this.logs.putProgress({ alert, progress: merged });
    for (const stored of deliveries) {
      const partition = this.logs.partitionOf(stored) ?? routes;
      const own = partition.deliveries.get(stored.id);
      const next = own === undefined ? stored : mergeDelivery(own, stored, nowMs);
      // Writing a waiting row back marks it as taken over.
      const isHistory = stored.state === 'waiting' || next.state !== stored.state;
      if (next !== own || isHistory) this.logs.putDelivery(partition, next, isHistory);
    }
    this.#reconciler.markSeries(routes.series);
  }

  offerOutbox({ id, channel, isPublic, attempts, dueMs }: ClaimedOutboxMessage): void {
    if (this.outbox.has(id)) return;
    const ready = {
      id,
      channel,
      dueMs,
      priority: isPublic ? SEND_PRIORITY.public : SEND_PRIORITY.normal,
      isRetry: attempts > 0,
    };
    this.outbox.set(id, ready);
    this.#scheduler.put(ready);
  }

  /** Dequeues outbox messages while PostgreSQL is down, as each would block its channel until a timeout. */
  withdrawOutbox(): void {
    for (const [id, ready] of this.outbox)
      if (ready !== undefined && this.#scheduler.remove(ready)) this.outbox.delete(id);
  }

  /** Reconciles what has changed and releases what may start. The jobs must not run before `changes` is committed. */
  step(nowMs: number): {
    readonly jobs: readonly Pick<SendJob, 'id' | 'alerts' | 'messages'>[];
    /** Must run in this process, which drives the sirens. */
    readonly sirenJobs: readonly Pick<SendJob, 'id' | 'alerts' | 'messages'>[];
    readonly wakeMs: number;
    /** True if some partitions are not reconciled yet. */
    readonly isBehind: boolean;
  } {
    const reconciler = this.#reconciler;
    this.#followClock(nowMs);
    if (this.#outages) this.logs.groups.followOutages(this.#outages.current);
    reconciler.run(nowMs);
    if (!reconciler.isBehind && nowMs - this.#sweptMs > SWEEP_INTERVAL_MS) {
      this.#sweptMs = nowMs;
      for (const partition of this.logs.sweep(nowMs)) reconciler.forget(partition);
    }
    const admit = createFallbackGate(nowMs);
    const mayStart = (ready: QueuedAlertMessage | QueuedOutboxMessage): boolean =>
      !('send' in ready) || (reconciler.isCurrent(ready.partition) && admit(ready));
    const take = () => this.#scheduler.take(nowMs, this.routing.stateOf, mayStart);
    const first = take();
    const sinceYieldMs = Math.abs(nowMs - this.#yieldUntilMs);
    // Yield at most half of the time, so that a stream of urgent messages cannot starve subscribers.
    if (
      sinceYieldMs > YIELD_TO_URGENT_MS &&
      first.messages.some(([{ priority }]) => priority === SEND_PRIORITY.urgent)
    ) {
      this.#yieldUntilMs = nowMs + YIELD_TO_URGENT_MS;
    }
    const isYielding = nowMs < this.#yieldUntilMs && this.#yieldUntilMs - nowMs <= YIELD_TO_URGENT_MS;
    const runsBackground = reconciler.isBehind && !isYielding;
    if (runsBackground) reconciler.runBackground(nowMs);
    const { messages, wakeMs } = runsBackground ? take() : { ...first, messages: [] };
    const inOrder = [...first.messages, ...messages].sort(([a], [b]) => a.priority - b.priority);
    const start = (areSirens: boolean) => {
      const chosen = inOrder.filter(([{ channel }]) => this.#isSiren(channel) === areSirens);
      return splitIntoJobs(chosen).map((released) => this.jobs.start(released, nowMs));
    };
    const jobs = start(false);
    const sirenJobs = start(true);
    const hasRegrouped = runsBackground && reconciler.runRegrouping(nowMs);
    const { isBehind, nextTimerMs } = reconciler;
    const nextSliceMs = isYielding ? this.#yieldUntilMs : 0;
    const backgroundMs = isBehind || hasRegrouped ? nextSliceMs : Infinity;
    return { jobs, sirenJobs, isBehind, wakeMs: Math.min(wakeMs, nextTimerMs, backgroundMs) };
  }

  /** After the clock was set back, all timers are set again. */
  #followClock(nowMs: number): void {
    if (isAheadMs(this.#steppedMs, nowMs)) {
      this.#scheduler.rewind(this.#steppedMs - nowMs);
      this.routing.endPauses(nowMs);
      for (const series of this.logs.series) this.#reconciler.markSeries(series);
      this.#sweptMs = nowMs;
    }
    this.#steppedMs = nowMs;
  }

  #isSiren(channel: string): boolean {
    const configuration = this.#directory.channels.get(channel)?.configuration;
    return configuration !== undefined && isSirenChannel(configuration);
  }

  #put(changed: TrackedAlert, nowMs: number): void {
    const { handovers } = this.logs;
    const alert = handovers.withPredecessor(changed);
    // The end of a predecessor may wait for this alert.
    for (const { alert: earlier } of handovers.predecessorsOf(alert)) {
      const log = this.logs.partitionOf({ alert: earlier.id, recipient: FIXED_RECIPIENT_KEY });
      if (log !== undefined) this.#reconciler.mark(log);
    }
    this.#reconciler.markSeries(this.logs.putAlert(alert, nowMs));
    const successor = handovers.findUnlinkedSuccessor(alert);
    if (successor !== undefined) this.#put(successor, nowMs);
  }
}

function fold(before: TrackedAlert | undefined, { change, isPublic }: ClassifiedAlertChange): TrackedAlert {
  const after = applyAlertChange(before, change);
  return after === before || isPublic !== true ? after : { ...after, isPublic };
}

function mergeDelivery(own: Delivery, stored: Delivery, nowMs: number): Delivery {
  if (own.inFlightSinceMs !== undefined) return own;
  const repeatedMs = stored.repeatedMs ?? 0;
  if (repeatedMs < (own.repeatedMs ?? 0)) return own;
  if (stored.state === 'delivered') return own.state === 'delivered' ? own : stored;
  const isResendRequested = stored.state === 'waiting' && repeatedMs > (own.repeatedMs ?? 0);
  return isResendRequested
    ? requeueDelivery({ ...own, attempts: Math.max(own.attempts, stored.attempts) }, repeatedMs, nowMs)
    : own;
}
