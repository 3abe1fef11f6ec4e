import { randomUUID } from 'node:crypto';
import { policyOf } from '../../../core/notifications/choose-policy.ts';
import { CHANNEL_FALLBACK_DELAY_MS } from '../../../core/notifications/delivery-plan.ts';
import {
  resetInFlightDelivery,
  applySendResult,
  firstDueMsOf,
  isAlertEndNotification,
  markDeliveryInFlight,
  type Delivery,
} from '../../../core/notifications/delivery.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import { accessibleZonesOf } from '../../../core/notifications/routing.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { NotifierMetrics } from '../metrics.ts';
import type { SendJobDelivery, SendJob, JobMessageResult } from '../send-job.ts';
import { notificationLogFields } from '../store/notifier-store.ts';
import type { NotificationLogCache } from './notification-log-cache.ts';
import type { UncommittedChanges } from './changes.ts';
import type { ChannelScheduler, QueuedMessage } from './channel-scheduler.ts';
import type { RoutingConfigProvider } from './routing-config-provider.ts';
import type { QueuedAlertMessage, NotificationReconciler } from './reconciler.ts';

/** A test, drill or account email, which its sender reads from PostgreSQL. */
export interface QueuedOutboxMessage extends QueuedMessage {
  readonly dueMs: number;
}

interface MessageInFlight {
  readonly channel: string;
  readonly dueMs: number;
  /** Empty for a message from the outbox. */
  readonly deliveries: readonly Pick<Delivery, 'id' | 'alert' | 'recipient'>[];
}

/** A job as stored in the Redis log until each of its messages has a result. */
export interface StoredSendJob {
  readonly id: string;
  readonly messages: Readonly<Record<string, MessageInFlight>>;
}

export interface JobInFlight {
  readonly id: string;
  readonly messages: Map<string, MessageInFlight>;
  /** Monotonic time at which this process started the job. */
  readonly sinceMs: number;
  /** The process that claimed the job, once known. */
  claimedBy?: string | undefined;
}

export interface SendJobTrackerContext {
  readonly logs: NotificationLogCache;
  readonly routing: RoutingConfigProvider;
  readonly reconciler: NotificationReconciler;
  readonly scheduler: Pick<ChannelScheduler<QueuedMessage>, 'count'>;
  readonly changes: UncommittedChanges;
  readonly metrics: NotifierMetrics;
  readonly onOutboxDone: (id: string) => void;
}

export type Released = readonly [
  QueuedAlertMessage | QueuedOutboxMessage,
  ...(QueuedAlertMessage | QueuedOutboxMessage)[],
];

/** Turns released messages into jobs, and their results into entries of the notification log. */
export class SendJobTracker {
  readonly #context: SendJobTrackerContext;
  readonly #jobs = new Map<string, JobInFlight>();

  constructor(context: SendJobTrackerContext) {
    this.#context = context;
  }

  get all(): readonly JobInFlight[] {
    return [...this.#jobs.values()];
  }

  /** Tracks a job from an earlier term, so that no later message overtakes it. */
  restore({ id, messages }: StoredSendJob): void {
    this.#jobs.set(id, { id, messages: new Map(Object.entries(messages)), sinceMs: -Infinity });
    for (const { channel } of Object.values(messages)) this.#context.scheduler.count(channel, 1);
  }

  start(released: readonly Released[], nowMs: number): Pick<SendJob, 'id' | 'alerts' | 'messages'> {
    const job: JobInFlight = { id: randomUUID(), messages: new Map(), sinceMs: performance.now() };
    let running: readonly TrackedAlert[] | undefined;
    const runningPublicAlerts = () => (running ??= this.#context.logs.runningPublicAlerts(nowMs));
    const messages = released.map((entries): SendJob['messages'][number] => {
      const [first] = entries;
      if (!('send' in first)) {
        job.messages.set(first.id, { channel: first.channel, dueMs: first.dueMs, deliveries: [] });
        return { id: first.id, isOutbox: true };
      }
      const sends = entries.filter((entry) => 'send' in entry);
      const message = this.#startAlertMessage(first, sends, nowMs, runningPublicAlerts);
      const deliveries = sends.map(
        ({
          send: {
            delivery: { id, alert, recipient },
          },
        }) => ({ id, alert, recipient }),
      );
      job.messages.set(message.id, { channel: message.channel, dueMs: firstDueMsOf(first.send.delivery), deliveries });
      return message;
    });
    this.#jobs.set(job.id, job);
    this.#save(job);
    return { id: job.id, alerts: this.#alertsOf(messages), messages };
  }

  /** Applies a send result. Idempotent: results for unknown messages are ignored. */
  finish({ job: jobId, message: id, atMs, attempt, wasStarted }: JobMessageResult): void {
    const { logs, routing, reconciler, scheduler, changes, metrics, onOutboxDone } = this.#context;
    const job = this.#jobs.get(jobId);
    const message = job?.messages.get(id);
    if (job === undefined || message === undefined) return;
    job.messages.delete(id);
    this.#save(job);
    scheduler.count(message.channel, -1);
    if (message.deliveries.length === 0) onOutboxDone(id);
    if (attempt !== undefined) {
      routing.observe(message.channel, attempt.channelVersion, 'send', attempt.sent, atMs);
      metrics.attempts.inc({ outcome: attempt.sent.ok ? 'delivered' : 'failed' });
      if (attempt.sent.ok) metrics.seconds.observe(Math.max(0, atMs - message.dueMs) / 1000);
    }
    for (const key of message.deliveries) {
      const partition = logs.partitionOf(key);
      const before = partition?.deliveries.get(key.id);
      if (partition === undefined || before === undefined) continue;
      reconciler.mark(partition);
      if (attempt === undefined) {
        logs.putDelivery(partition, resetInFlightDelivery(before, wasStarted));
        continue;
      }
      const { sent, tookMs } = attempt;
      const after = applySendResult(before, sent, tookMs, atMs);
      logs.putDelivery(partition, after);
      const failure = sent.ok ? null : sent.failure;
      changes.attempts.push({
        delivery: key.id,
        attempt: after.attempts,
        channel: after.channel,
        atMs,
        tookMs,
        failure,
      });
    }
  }

  /** Gives up on a job that will report no more results. */
  abandon({ id, messages }: JobInFlight, wasStarted: boolean, nowMs: number): void {
    for (const message of messages.keys()) this.finish({ job: id, message, atMs: nowMs, wasStarted });
  }

  /** The messages' alerts with only the versions sent: one can have many, of several kilobytes each. */
  #alertsOf(messages: SendJob['messages']): SendJob['alerts'] {
    const items = messages.flatMap((message) => ('items' in message ? message.items : []));
    const carried = new Set(items.map(({ alert, version }) => `${alert}|${version}`));
    const alerts: Record<string, TrackedAlert> = {};
    for (const { alert: id } of items) {
      const alert = this.#context.logs.findAlert(id);
      if (alert === undefined) continue;
      alerts[id] ??= {
        ...alert,
        recent: alert.recent.filter(({ version }) => carried.has(`${id}|${version}`)),
      };
    }
    return alerts;
  }

  #startAlertMessage(
    first: QueuedAlertMessage,
    sends: readonly QueuedAlertMessage[],
    nowMs: number,
    runningPublicAlerts: () => readonly TrackedAlert[],
  ): SendJobDelivery {
    const { logs, routing, reconciler } = this.#context;
    const { channel, recipient, route, purpose, dueMs, addresses, groupId = first.id } = first.send.delivery;
    const items = sends.map(({ partition, send: { delivery, version, kind, reason } }) => {
      const started = markDeliveryInFlight(delivery, version, nowMs);
      logs.putDelivery(partition, sends.length > 1 ? { ...started, groupId } : started, false);
      if (delivery.fallbacks.length > 0) reconciler.wakeAt(partition, nowMs + CHANNEL_FALLBACK_DELAY_MS);
      const config = routing.of(partition.name);
      const current = config.routes.find(({ id }) => id === route);
      const { reach } = current ?? partition.progress[delivery.alert]?.routes[route ?? ''] ?? { reach: [] };
      const via = config.channels.get(channel);
      const rights = via === undefined ? [] : accessibleZonesOf(config, { channel: via, recipient }, reach);
      const areas = [rights, reach, current?.route.zones ?? null];
      const about = logs.groups.describe(delivery, (zones) => areas.every((area) => overlapsZones(area, zones)));
      if (about !== undefined) {
        const {
          alert: { id, latest },
          group,
        } = about;
        return { alert: id, kind, reason, version: latest.version, reach, group };
      }
      const alert = logs.findAlert(delivery.alert);
      const isToldOfAnother = (): boolean => {
        const outlines = (current?.route.zones ?? reach)?.map((zone) => config.zoneOutline?.(zone));
        const isWarning = (each: TrackedAlert) => nowMs < (policyOf(each).aftermathEndsMs(each, outlines) ?? Infinity);
        return logs.isNotifiedOfAnother(runningPublicAlerts().filter(isWarning), delivery, nowMs);
      };
      const facts = alert && isAlertEndNotification({ kind }) ? policyOf(alert).factsOfEnd(isToldOfAnother) : {};
      const wasCovered = delivery.coveredBy === undefined ? undefined : true;
      return { alert: delivery.alert, kind, reason, version, reach, wasCovered, ...facts };
    });
    return { id: sends.length > 1 ? groupId : first.id, channel, recipient, route, purpose, dueMs, addresses, items };
  }

  #save({ id, messages }: JobInFlight): void {
    const { fields } = this.#context.changes;
    if (messages.size > 0) {
      // Serialised lazily, once per commit, however many results arrive before it.
      fields.set(notificationLogFields.job(id), {
        toJSON: (): StoredSendJob => ({ id, messages: Object.fromEntries(messages) }),
      });
      return;
    }
    this.#jobs.delete(id);
    fields.set(notificationLogFields.job(id), undefined).set(notificationLogFields.claim(id), undefined);
  }
}
