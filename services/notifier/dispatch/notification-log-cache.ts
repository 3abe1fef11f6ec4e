import { policyOf } from '../../../core/notifications/choose-policy.ts';
import type { Delivery } from '../../../core/notifications/delivery.ts';
import type { AlertNotificationState } from '../../../core/notifications/notification-log.ts';
import { FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import { endLostAlert, type TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { subscriberPartitionOf } from '../directory/parts.ts';
import { notificationLogFields } from '../store/notifier-store.ts';
import type { UncommittedChanges } from './changes.ts';
import { GroupLinks } from './group-links.ts';
import { HandoverLinks } from './handover-links.ts';
import { ROUTE_DELIVERIES_PARTITION } from './routing-config-provider.ts';

/** The alerts of one rule and subject. Their notifications to a destination are sent in order. */
export interface RuleSubjectAlerts {
  readonly key: string;
  /** Oldest first. */
  alerts: readonly TrackedAlert[];
  readonly partitions: Map<string, NotificationLogPartition>;
}

/** The part of a series' notification log that is reconciled as a unit. */
export interface NotificationLogPartition {
  readonly series: RuleSubjectAlerts;
  readonly name: string;
  readonly deliveries: Map<string, Delivery>;
  progress: Record<string, AlertNotificationState>;
}

export interface StoredNotificationState {
  readonly alert: string;
  readonly progress: AlertNotificationState;
}

/** Retention of an ended alert after its last notification, so that late history does not look like a new alert. */
const LINGER_MS = 60_000;

export const hasWaitingDeliveries = ({ deliveries }: NotificationLogPartition): boolean =>
  [...deliveries.values()].some(({ state }) => state === 'waiting');

/** In-memory copy of the alerts and notification logs in Redis. Writes are recorded in `UncommittedChanges`. */
export class NotificationLogCache {
  readonly handovers: HandoverLinks = new HandoverLinks(this);
  readonly groups: GroupLinks = new GroupLinks(this);
  readonly #changes: UncommittedChanges;
  readonly #series = new Map<string, RuleSubjectAlerts>();
  readonly #byAlert = new Map<string, RuleSubjectAlerts>();
  /** Since when each ended alert has had nothing to send. */
  readonly #idleSince = new Map<string, number>();

  constructor(changes: UncommittedChanges) {
    this.#changes = changes;
  }

  get hasActiveAlert(): boolean {
    for (const { alerts } of this.series) if (alerts.at(-1)?.end === null) return true;
    return false;
  }

  get series(): Iterable<RuleSubjectAlerts> {
    return this.#series.values();
  }

  findAlert(id: string): TrackedAlert | undefined {
    return this.#byAlert.get(id)?.alerts.find((alert) => alert.id === id);
  }

  /** Returns the public alerts that are active, or that have ended while their seismic waves are still travelling. */
  runningPublicAlerts(nowMs: number): readonly TrackedAlert[] {
    const isRunning = (alert: TrackedAlert): boolean =>
      alert.end === null || nowMs < (policyOf(alert).aftermathEndsMs(alert) ?? 0);
    return [...this.#series.values()].flatMap(({ alerts }) =>
      alerts.filter((alert) => policyOf(alert).concernsSubscribers(alert) && isRunning(alert)),
    );
  }

  /**
   * Whether the recipient of this delivery has got, or is about to get, a message about another of these alerts. One
   * that has ended counts only while its closing message is held.
   */
  isNotifiedOfAnother(
    alerts: readonly TrackedAlert[],
    { alert, recipient, channel }: Delivery,
    nowMs: number,
  ): boolean {
    const isHeld = ({ state, reason, dueMs }: Delivery): boolean =>
      state === 'waiting' && reason === 'resolved' && dueMs > nowMs;
    const isTheirs = (each: Delivery): boolean =>
      each.recipient === recipient && (recipient !== FIXED_RECIPIENT_KEY || each.channel === channel);
    return alerts.some(({ id, end }) =>
      [...(this.partitionOf({ alert: id, recipient })?.deliveries.values() ?? [])].some(
        (each) =>
          each.alert === id &&
          isTheirs(each) &&
          (end === null ? each.state !== 'skipped' : id !== alert && isHeld(each)),
      ),
    );
  }

  alertsOf(rule: string, subject: string): readonly TrackedAlert[] {
    return this.#series.get(`${rule}|${subject}`)?.alerts ?? [];
  }

  lastOf(rule: string, subject: string): TrackedAlert | undefined {
    return this.alertsOf(rule, subject).at(-1);
  }

  /** Adds or replaces an alert. Earlier alerts of the series that are still active are ended as lost. */
  putAlert(alert: TrackedAlert, nowMs: number): RuleSubjectAlerts {
    // A past alert gets its own series, as it is not ordered with the live ones.
    const key = alert.isPast === true ? alert.id : `${alert.rule}|${alert.subject}`;
    const series: RuleSubjectAlerts = this.#series.get(key) ?? { key, alerts: [], partitions: new Map() };
    this.#series.set(key, series);
    this.#byAlert.set(alert.id, series);
    this.#idleSince.delete(alert.id);
    const before = new Set(series.alerts);
    series.alerts = [...series.alerts.filter(({ id }) => id !== alert.id), alert]
      .sort((a, b) => a.order - b.order)
      .map((each, index, all) => (each.end === null && index < all.length - 1 ? endLostAlert(each, nowMs) : each));
    for (const each of series.alerts) {
      if (before.has(each)) continue;
      this.#changes.fields.set(notificationLogFields.alert(each.id), each);
      this.groups.noteAlert(each);
    }
    return series;
  }

  partition(series: RuleSubjectAlerts, name: string): NotificationLogPartition {
    const partition = series.partitions.get(name) ?? { series, name, deliveries: new Map(), progress: {} };
    series.partitions.set(name, partition);
    return partition;
  }

  /** The partition that holds a delivery; undefined if its alert is not tracked. */
  partitionOf({ alert, recipient }: Pick<Delivery, 'alert' | 'recipient'>): NotificationLogPartition | undefined {
    const series = this.#byAlert.get(alert);
    const isPublic = recipient.startsWith('subscriber:');
    return (
      series &&
      this.partition(
        series,
        isPublic ? subscriberPartitionOf(recipient.slice('subscriber:'.length)) : ROUTE_DELIVERIES_PARTITION,
      )
    );
  }

  putDelivery(partition: NotificationLogPartition, delivery: Delivery, isHistory = true): void {
    partition.deliveries.set(delivery.id, delivery);
    this.groups.put(delivery);
    this.#changes.fields.set(notificationLogFields.delivery(delivery.id), delivery);
    if (isHistory) this.#changes.deliveries.set(delivery.id, delivery);
  }

  dropDelivery(partition: NotificationLogPartition, delivery: Delivery): void {
    partition.deliveries.delete(delivery.id);
    this.groups.drop(delivery);
    this.#changes.fields.set(notificationLogFields.delivery(delivery.id), undefined);
  }

  /** Stores an alert's route progress, which only the routes partition has. */
  putProgress({ alert, progress }: StoredNotificationState): void {
    const series = this.#byAlert.get(alert);
    if (series === undefined) return;
    this.partition(series, ROUTE_DELIVERIES_PARTITION).progress[alert] = progress;
    this.#changes.fields.set(notificationLogFields.progress(alert), { alert, progress });
  }

  /** Evicts ended alerts that have nothing left to send, no siren to sound, no successor and no part in a group. Returns the emptied partitions. */
  sweep(nowMs: number): readonly NotificationLogPartition[] {
    const emptied: NotificationLogPartition[] = [];
    for (const series of this.#series.values()) {
      const waiting = new Set(
        [...series.partitions.values()]
          .flatMap(({ deliveries }) => [...deliveries.values()])
          .flatMap(({ alert, state }) => (state === 'waiting' ? [alert] : [])),
      );
      const expired = new Set<string>();
      for (const alert of series.alerts) {
        const { id, end } = alert;
        const idleSinceMs = this.#idleSince.get(id) ?? nowMs;
        const isInherited = this.handovers.successorOf(alert) !== undefined;
        const isNeeded =
          end === null || waiting.has(id) || isInherited || this.groups.needs(alert, waiting.size > 0, nowMs);
        if (isNeeded || nowMs < (policyOf(alert).aftermathEndsMs(alert) ?? 0)) this.#idleSince.delete(id);
        else if (nowMs - idleSinceMs < LINGER_MS) this.#idleSince.set(id, idleSinceMs);
        else expired.add(id);
      }
      if (expired.size > 0) this.#evict(series, expired);
      if (series.alerts.length > 0) continue;
      this.#series.delete(series.key);
      emptied.push(...series.partitions.values());
    }
    return emptied;
  }

  #evict(series: RuleSubjectAlerts, ids: ReadonlySet<string>): void {
    series.alerts = series.alerts.filter(({ id }) => !ids.has(id));
    for (const id of ids) {
      this.#byAlert.delete(id);
      this.#idleSince.delete(id);
      this.#changes.fields
        .set(notificationLogFields.alert(id), undefined)
        .set(notificationLogFields.progress(id), undefined);
    }
    for (const partition of series.partitions.values()) {
      for (const each of partition.deliveries.values()) if (ids.has(each.alert)) this.dropDelivery(partition, each);
      partition.progress = Object.fromEntries(Object.entries(partition.progress).filter(([id]) => !ids.has(id)));
    }
  }
}
