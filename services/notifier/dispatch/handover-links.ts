import type { Delivery } from '../../../core/notifications/delivery.ts';
import { takeOver, type Handovers, type Predecessor } from '../../../core/notifications/handover.ts';
import type { NotificationLog } from '../../../core/notifications/notification-log.ts';
import { FIXED_RECIPIENT_KEY } from '../../../core/notifications/routing.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';

interface TrackedLogs {
  findAlert(id: string): TrackedAlert | undefined;
  alertsOf(rule: string, subject: string): readonly TrackedAlert[];
  lastOf(rule: string, subject: string): TrackedAlert | undefined;
  partitionOf(
    of: Pick<Delivery, 'alert' | 'recipient'>,
  ): { readonly deliveries: ReadonlyMap<string, Delivery>; readonly progress: NotificationLog['progress'] } | undefined;
}

/** Follows handovers between the tracked alerts. A transition names only a rule; the new alert stores the ids. */
export class HandoverLinks implements Handovers {
  readonly #logs: TrackedLogs;

  constructor(logs: TrackedLogs) {
    this.#logs = logs;
  }

  predecessorsOf(alert: TrackedAlert): readonly Predecessor[] {
    if (alert.predecessors === undefined) return [];
    const ids = new Set(alert.predecessors);
    const found: Predecessor[] = [];
    for (const id of ids) {
      const earlier = this.#logs.findAlert(id);
      const log = this.#logs.partitionOf({ alert: id, recipient: FIXED_RECIPIENT_KEY });
      if (earlier === undefined || log === undefined) continue;
      const deliveries = [...log.deliveries.values()].filter((delivery) => delivery.alert === id);
      found.push({ alert: earlier, routes: log.progress[id]?.routes ?? {}, deliveries });
      for (const each of earlier.predecessors ?? []) ids.add(each);
    }
    return found;
  }

  successorOf(alert: TrackedAlert): TrackedAlert | undefined {
    if (alert.replacedBy === undefined) return undefined;
    const chain = new Set([alert]);
    let last: TrackedAlert | undefined;
    for (const { id, replacedBy, subject } of chain) {
      const candidates = replacedBy === undefined ? [] : this.#logs.alertsOf(replacedBy, subject);
      const next = candidates.findLast(({ predecessors }) => predecessors?.includes(id));
      if (next === undefined) break;
      chain.add(next);
      last = next;
    }
    return last;
  }

  /** Links an alert that is not tracked yet to the one that it replaces. After a gap, that may have ended already. */
  withPredecessor(alert: TrackedAlert): TrackedAlert {
    const replaces = alert.raiseEvidence?.replaces;
    if (replaces === undefined || this.#logs.findAlert(alert.id) !== undefined) return alert;
    const old = this.#logs.lastOf(replaces, alert.subject);
    const isReplaced = old?.end === null || (old?.replacedBy === alert.rule && this.successorOf(old) === undefined);
    return old !== undefined && isReplaced ? takeOver(alert, old) : alert;
  }

  /** The newly linked successor of an alert that its raise did not name, as when one rule replaces two. */
  findUnlinkedSuccessor(old: TrackedAlert): TrackedAlert | undefined {
    if (old.replacedBy === undefined || this.successorOf(old) !== undefined) return undefined;
    const next = this.#logs.lastOf(old.replacedBy, old.subject);
    return next?.end === null ? takeOver(next, old) : undefined;
  }
}
