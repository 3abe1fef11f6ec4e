import type { Outage, OutageMember } from '../../../core/health/outage.ts';
import { deliveryDestinationKey, type Delivery } from '../../../core/notifications/delivery.ts';
import { describeOutage, type GroupFacts } from '../../../core/notifications/group-facts.ts';
import {
  isCausedByOutage,
  isGroupEnd,
  toOutageGroup,
  toRecurrenceGroup,
  type AlertGroup,
  type Groups,
} from '../../../core/notifications/group.ts';
import type { Handovers } from '../../../core/notifications/handover.ts';
import type { NotificationLog } from '../../../core/notifications/notification-log.ts';
import { FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';

interface TrackedLogs {
  readonly handovers: Handovers;
  findAlert(id: string): TrackedAlert | undefined;
  alertsOf(rule: string, subject: string): readonly TrackedAlert[];
  partitionOf(of: Pick<Delivery, 'alert' | 'recipient'>): Pick<NotificationLog, 'progress'> | undefined;
}

/** Finds the group of each tracked alert, and what it has sent. It stores nothing: the log's deliveries name their cause. */
export class GroupLinks implements Groups {
  readonly #logs: TrackedLogs;
  /** Deliveries by cause and id. */
  readonly #messages = new Map<string, Map<string, Delivery>>();
  /** The id of each device's latest alert about its silence, while that is active. */
  readonly #silences = new Map<string, string>();
  #outages: readonly Outage[] = [];
  #memberships = new Map<string, { readonly outage: Outage; readonly member: OutageMember }[]>();
  /** The devices whose alerts must be planned again. */
  #changed = new Set<string>();

  constructor(logs: TrackedLogs) {
    this.#logs = logs;
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  takeChangedDevices(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  followOutages(outages: readonly Outage[]): void {
    const before = this.#outages;
    if (outages === before) return;
    const isUnchanged = (outage: Outage): boolean => before.includes(outage) && outages.includes(outage);
    for (const outage of [...before, ...outages]) if (!isUnchanged(outage)) this.#noteMembers(outage);
    this.#outages = outages;
    this.#memberships = new Map();
    for (const outage of outages.filter(({ cause }) => cause !== 'telltale')) {
      for (const member of outage.members)
        this.#memberships.set(member.device, [...(this.#memberships.get(member.device) ?? []), { outage, member }]);
    }
  }

  groupOf(alert: TrackedAlert): AlertGroup | undefined {
    const found = this.#memberships.get(alert.subject)?.findLast(({ member }) => isCausedByOutage(alert, member));
    if (found !== undefined) return toOutageGroup(found.outage, found.member);
    const group = alert.recurrence && toRecurrenceGroup(alert, this.#lastOf(alert));
    const newest = group && this.#newestCrossingOf(alert);
    if (group === undefined || newest?.replacedBy === undefined) return group;
    const { routes = {} } =
      this.#logs.partitionOf({ alert: newest.id, recipient: FIXED_RECIPIENT_KEY })?.progress[newest.id] ?? {};
    return { ...group, handedOverOn: Object.keys(routes) };
  }

  isSilent(device: string): boolean {
    return this.#silences.has(device);
  }

  /** A recurrence waits while its device is silent. */
  noteAlert({ id, ruleKind, subject, end }: TrackedAlert): void {
    if (ruleKind !== 'absence') return;
    if (end === null) this.#silences.set(subject, id);
    else if (this.#silences.get(subject) === id && this.#silences.delete(subject)) this.#changed.add(subject);
  }

  messagesOf(cause: string): readonly Delivery[] {
    return [...(this.#messages.get(cause)?.values() ?? [])];
  }

  put(delivery: Delivery): void {
    const { id, alert, cause, state, attempts } = delivery;
    if (cause === undefined) return;
    const messages = this.#messages.get(cause) ?? new Map<string, Delivery>();
    const { state: stateBefore = 'waiting', attempts: attemptsBefore = 0 } = messages.get(id) ?? {};
    this.#messages.set(cause, messages.set(id, delivery));
    const isFirstResult = attemptsBefore === 0 && attempts > 0;
    if (state === stateBefore && !isFirstResult) return;
    const outage = this.#outages.find((each) => each.id === cause);
    if (outage !== undefined) this.#noteMembers(outage);
    else this.#changed.add(this.#logs.findAlert(alert)?.subject ?? '');
  }

  drop({ id, cause = '' }: Delivery): void {
    const messages = this.#messages.get(cause);
    if (messages?.delete(id) === true && messages.size === 0) this.#messages.delete(cause);
  }

  /**
   * Whether an alert that has ended must stay in the log: it has carried a message of a group that is not over, or has a
   * recurrence's count.
   *
   * @param isSeriesWaiting whether any alert of its rule and device has a waiting delivery
   */
  needs(alert: TrackedAlert, isSeriesWaiting: boolean, nowMs: number): boolean {
    const recurrence = alert.recurrence && toRecurrenceGroup(alert, this.#lastOf(alert));
    const isUnsettled = recurrence !== undefined && (isSeriesWaiting || nowMs < recurrence.endsMs);
    if (isUnsettled && this.#newestCrossingOf(alert) === alert) return true;
    const group = this.groupOf(alert);
    if (group === undefined || (group.kind === 'recurrence' && !isUnsettled)) return false;
    const messages = this.messagesOf(group.id);
    return messages.some((each) => each.alert === alert.id && !isOutdatedReminder(each, messages));
  }

  /**
   * What a group's delivery says, and the alert that it is worded from. Undefined if the group is no longer known.
   *
   * @param isVisible whether the recipient may learn of a device in these zones
   */
  describe(
    delivery: Delivery,
    isVisible: (zones: readonly string[]) => boolean,
  ): { readonly alert: TrackedAlert; readonly group: GroupFacts } | undefined {
    const carrier = delivery.cause === undefined ? undefined : this.#logs.findAlert(delivery.alert);
    if (carrier === undefined) return undefined;
    const outage = this.#outages.find(({ id }) => id === delivery.cause);
    if (outage !== undefined) return { alert: carrier, group: describeOutage(outage, isVisible) };
    const newest = this.#newestCrossingOf(carrier);
    if (newest.recurrence === undefined) return undefined;
    const { id, crossing: crossings, beganMs, windowMs } = newest.recurrence;
    const { latest, recurrence } = this.#lastOf(carrier);
    const endedMs = isGroupEnd(delivery) ? Math.max(latest.atMs, recurrence?.unwatchedUntilMs ?? 0) : undefined;
    const alert = isVisible(newest.latest.zones) ? newest : carrier;
    return { alert, group: { kind: 'recurrence', id, crossings, beganMs, windowMs, endedMs } };
  }

  #noteMembers({ members }: Outage): void {
    for (const { device } of members) this.#changed.add(device);
  }

  /** The newest alert about the same value, which may have passed to another rule. */
  #lastOf(alert: TrackedAlert): TrackedAlert {
    const last = this.#logs.alertsOf(alert.rule, alert.subject).at(-1) ?? alert;
    return this.#logs.handovers.successorOf(last) ?? last;
  }

  #newestCrossingOf(alert: TrackedAlert): TrackedAlert {
    const series = this.#logs.alertsOf(alert.rule, alert.subject);
    return series.findLast(({ recurrence }) => recurrence?.id === alert.recurrence?.id) ?? alert;
  }
}

function isOutdatedReminder(delivery: Delivery, messages: readonly Delivery[]): boolean {
  const isLater = (other: Delivery): boolean =>
    other.purpose === 'reminder' && other.state === 'delivered' && other.step > delivery.step;
  const isToSameRecipient = (other: Delivery): boolean =>
    other.route === delivery.route && deliveryDestinationKey(other) === deliveryDestinationKey(delivery);
  return delivery.purpose === 'reminder' && messages.some((other) => isLater(other) && isToSameRecipient(other));
}
