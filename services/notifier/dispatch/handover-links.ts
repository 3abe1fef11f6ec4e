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

/** Follows handovers between the tracked alerts. */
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
    return alert.replacedBy === undefined ? undefined : this.#successorsOf(alert).at(-1);
  }

  laterDeliveriesOf(alert: TrackedAlert): readonly Delivery[] {
    return this.#successorsOf(alert).flatMap(({ id }) => {
      const log = this.#logs.partitionOf({ alert: id, recipient: FIXED_RECIPIENT_KEY });
      return [...(log?.deliveries.values() ?? [])].filter((delivery) => delivery.alert === id);
    });
  }

  /** Links an alert that is not tracked yet to the one that it replaces. After a gap, that may have ended already. */
  withPredecessor(alert: TrackedAlert): TrackedAlert {
    const replaces = alert.raiseEvidence?.replaces;
    if (replaces === undefined || this.#logs.findAlert(alert.id) !== undefined) return alert;
    const old = this.#logs.alertsOf(replaces, alert.subject).findLast((each) => {
      if (alert.follows !== undefined) return each.id === alert.follows;
      // Releases before 0.7.0 name only the rule. An alert that is loaded again may be older than the active one.
      if (each.end === null) return alert.end === null || each.raisedMs <= alert.raisedMs;
      return each.replacedBy === alert.rule && wasActiveAtEndOf(each, alert) && this.successorOf(each) === undefined;
    });
    return old === undefined ? alert : takeOver(alert, old);
  }

  /** The newly linked successor of an alert that its raise did not name, as when one rule replaces two, or that was loaded first. */
  findUnlinkedSuccessor(old: TrackedAlert): TrackedAlert | undefined {
    if (old.replacedBy === undefined || this.successorOf(old) !== undefined) return undefined;
    const candidates = this.#logs.alertsOf(old.replacedBy, old.subject);
    const next =
      candidates.find(({ follows }) => follows === old.id) ?? candidates.find((each) => wasActiveAtEndOf(old, each));
    return next && takeOver(next, old);
  }

  #successorsOf(alert: TrackedAlert): readonly TrackedAlert[] {
    const chain = new Set([alert]);
    for (const { id, replacedBy, subject } of chain) {
      const candidates = replacedBy === undefined ? [] : this.#logs.alertsOf(replacedBy, subject);
      const next = candidates.findLast(({ predecessors }) => predecessors?.includes(id));
      if (next !== undefined) chain.add(next);
    }
    return [...chain].slice(1);
  }
}

/** Tells a successor from the alerts of its rule's other excursions, in whichever order they are loaded. */
function wasActiveAtEndOf({ latest }: TrackedAlert, next: TrackedAlert): boolean {
  return next.raisedMs <= latest.decidedMs && (next.end === null || next.latest.decidedMs > latest.decidedMs);
}
