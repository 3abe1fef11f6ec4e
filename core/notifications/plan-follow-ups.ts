/** Plans the escalations and reminders of one route, for an alert or for its group. Times are Unix milliseconds. */
import type { DeliveryPlan, DeliveryScope, RequiredNotification } from './delivery-plan.ts';
import { isDeliverySettled, type Delivery } from './delivery.ts';
import type { FollowUpRequest } from './next-notification.ts';
import { isSeverityAtLeast } from './route-match.ts';
import type { ChannelRecipient, FallbackChain, RoutePolicy } from './routing.ts';

/** After a restart, an alert may have ended unnoticed: devices must reconnect, and detection must read its backlog. */
const REMINDER_HOLD_AFTER_RESTART_MS = 60_000;

/** After a restart, an answer may be waiting at the provider, and takes a moment to fetch. */
const ESCALATION_HOLD_FOR_REPLIES_MS = 10_000;

/** What is unacknowledged: an alert, or its group. */
export interface FollowUpSubject {
  readonly scope: DeliveryScope;
  readonly version: number;
  readonly isExpiry: boolean;
  readonly isRelease: boolean;
  /** The time from which this recipient's escalation or reminder delay counts; undefined if none is to be sent. */
  sinceMsOf(chain: FallbackChain, purpose: FollowUpRequest['purpose']): number | undefined;
  /** The number under which the recipient's nth escalation is logged; undefined if it is not needed. */
  stepOf(chain: FallbackChain, nth: number): number | undefined;
  historyOf(hop: ChannelRecipient): readonly Delivery[];
}

export interface FollowUpContext {
  readonly plan: DeliveryPlan;
  readonly route: RoutePolicy;
  /** When this coordinator began to send. */
  readonly resumedMs: number;
  /** The recipients of each escalation step. */
  readonly steps: readonly (readonly FallbackChain[])[];
  /** Those who are told of the alert's course. */
  readonly notified: readonly FallbackChain[];
  needOf(
    hop: ChannelRecipient,
    history: readonly Delivery[],
    request: FollowUpRequest,
  ): RequiredNotification | undefined;
}

export function planFollowUps(context: FollowUpContext, subject: FollowUpSubject): void {
  escalate(context, subject);
  for (const chain of context.notified) remind(context, subject, chain);
}

/** Steps are numbered per recipient, so that inserting or moving a step causes no duplicate escalation. */
function escalate(context: FollowUpContext, subject: FollowUpSubject): void {
  const { plan, route, steps, notified, resumedMs } = context;
  const takesReplies = notified.flat().some(({ channel }) => channel.confirmsAcknowledgement === true);
  const { scope, version } = subject;
  const counts = new Map<string, number>();
  const inOrder = [...route.escalation.entries()].sort(([, a], [, b]) => a.after_s - b.after_s);
  for (const [stepIndex, { after_s: afterS }] of inOrder) {
    for (const chain of steps[stepIndex] ?? []) {
      const key = recipientKeyOf(chain, scope);
      const nth = counts.get(key) ?? 0;
      counts.set(key, nth + 1);
      const sinceMs = subject.sinceMsOf(chain, 'escalation');
      const step = subject.stepOf(chain, nth);
      if (sinceMs === undefined || step === undefined) continue;
      const heldMs = takesReplies && sinceMs < resumedMs ? resumedMs + ESCALATION_HOLD_FOR_REPLIES_MS : 0;
      const dueMs = Math.max(sinceMs + afterS * 1000, heldMs);
      const request = { purpose: 'escalation', version, step, stepIndex, dueMs } as const;
      plan.want(scope, chain, (hop) => context.needOf(hop, subject.historyOf(hop), request));
    }
  }
}

/** The interval counts from the recipient's last notification, so that reminders do not pile up during a mute. */
function remind(context: FollowUpContext, subject: FollowUpSubject, chain: FallbackChain): void {
  const { plan, route, resumedMs } = context;
  const { scope, version, isExpiry, isRelease } = subject;
  const people = chain.filter(({ channel }) => !channel.isMachine);
  const [preferred, ...fallbacks] = people;
  const sinceMs = subject.sinceMsOf(chain, 'reminder');
  if (preferred === undefined || sinceMs === undefined) return;
  const isReminder = (each: Delivery): boolean => each.purpose === 'reminder' && each.version === version;
  const history = subject.historyOf(preferred);
  const done = history.filter((each) => isDeliverySettled(each) || each.state === 'failed');
  // A failed reminder stays current until a fallback channel has delivered it, or the last one has failed too.
  const endedSteps = fallbacks
    .flatMap((hop) => subject.historyOf(hop).filter(isReminder))
    .filter((each) => isDeliverySettled(each) || (each.state === 'failed' && each.fallbacks.length === 0))
    .map((each) => each.step);
  const over = done.filter(
    (each) => isDeliverySettled(each) || fallbacks.length === 0 || (isReminder(each) && endedSteps.includes(each.step)),
  );
  // A failed reminder is pruned as soon as the next has an attempt.
  const begun = history.filter((each) => isReminder(each) && each.sentVersion !== undefined).map((each) => each.step);
  const step = Math.max(0, ...begun, ...over.filter(isReminder).map((each) => each.step + 1));
  const lastMs = Math.max(sinceMs, ...over.map(({ doneMs = 0 }) => doneMs));
  // In a group, any member that is severe enough carries the reminder.
  const isSevereEnough = isSeverityAtLeast(scope.alert.latest.severity, route.remind_min_severity ?? 'Unknown');
  const periodicMs =
    isSevereEnough && route.remind_every_s !== undefined ? lastMs + route.remind_every_s * 1000 : undefined;
  const isNews = isExpiry || (isRelease && preferred.channel.confirmsAcknowledgement === true);
  const dueMs = isNews && lastMs === sinceMs ? sinceMs : periodicMs;
  if (dueMs === undefined || done.length === 0) return;
  const heldMs = lastMs < resumedMs ? resumedMs + REMINDER_HOLD_AFTER_RESTART_MS : 0;
  const request = { purpose: 'reminder', version, step, dueMs: Math.max(dueMs, heldMs) } as const;
  plan.want(scope, people, (hop) => context.needOf(hop, subject.historyOf(hop), request));
}

export const isSentEscalation = (delivery: Delivery): boolean =>
  delivery.purpose === 'escalation' && isDeliverySettled(delivery);

/** Identifies a chain's recipient: its person, or else its first channel. */
export function recipientKeyOf(chain: FallbackChain, { everyChannel }: DeliveryScope): string {
  const person = chain.find(({ channel }) => !channel.hasRecipients)?.recipient;
  return person === undefined || everyChannel ? `${person}|${chain[0]?.channel.id}` : person;
}
