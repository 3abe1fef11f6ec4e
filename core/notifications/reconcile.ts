import { policyOf } from './choose-policy.ts';
import { selectDueDeliveries, type DueDelivery } from './select-due-deliveries.ts';
import { DeliveryPlan, type DeliveryIdFactory } from './delivery-plan.ts';
import { deliveryDestinationKey, type Delivery, isStateUpdate } from './delivery.ts';
import type { Groups } from './group.ts';
import { decideHandoverEnd, type Handovers } from './handover.ts';
import { nextNotificationForIntegration, mayHaveBeenNotified, nextNotificationForPerson } from './next-notification.ts';
import type { AlertNotificationState, NotificationLog } from './notification-log.ts';
import { planRouteDeliveries, type DeliveryPlanContext, MAX_END_NOTIFICATION_DELAY_MS } from './plan-route.ts';
import { nextQuietStartMs } from './quiet-hours.ts';
import { type RoutingConfig, mayReceiveAlert, type RoutingChannel } from './routing.ts';
import { pruneDeliveries } from './prune-deliveries.ts';
import type { AlertStormWindow, AlertStormWindows } from './storm.ts';
import { type TrackedAlert, toZonedAlert } from './tracked-alert.ts';

export interface NotificationReconcileInput {
  /** Alerts of one rule and subject, oldest first. Only the last can be active. */
  readonly alerts: readonly TrackedAlert[];
  readonly routing: RoutingConfig;
  readonly handovers: Handovers;
  readonly groups: Groups;
  readonly log: NotificationLog;
  readonly storms: AlertStormWindows;
  /** Unix milliseconds. */
  readonly nowMs: number;
  /** When this coordinator began to send. */
  readonly resumedMs: number;
  readonly idOf: DeliveryIdFactory;
}

export interface NotificationReconcileResult {
  /** The updated log. Unchanged entries keep their object identity. */
  readonly log: NotificationLog;
  /** What to send now: at most one message per destination. */
  readonly sends: readonly DueDelivery[];
  /** When to reconcile again if nothing else happens; Infinity for never. */
  readonly wakeMs: number;
  readonly storms: AlertStormWindows;
}

/** While a receiver is down, only this many of the newest alerts per rule and device stay queued for it. */
const MAX_BACKLOG = 100;

/**
 * Compares the notifications that each recipient should have with those already sent. A pure function: run it after
 * every transition, configuration change, delivery result and timer.
 */
export function reconcileNotifications({
  alerts,
  routing,
  handovers,
  groups,
  log,
  storms,
  nowMs,
  resumedMs,
  idOf,
}: NotificationReconcileInput): NotificationReconcileResult {
  const plan = new DeliveryPlan(log.deliveries, idOf, nowMs, resumedMs);
  const changedStorms = new Map<string, AlertStormWindow>();
  const context: DeliveryPlanContext = {
    plan,
    routing,
    handovers,
    groups,
    nowMs,
    resumedMs,
    sentVersions: findSentVersions(log.deliveries),
    storms: {
      get: (key) => changedStorms.get(key) ?? storms.get(key),
      set: (key, window) => void changedStorms.set(key, window),
    },
  };
  const progress = { ...log.progress };
  const open = alerts.filter(({ id, end }) => end === null || progress[id]?.isClosed !== true);
  for (const [index, alert] of open.entries()) {
    if (index >= open.length - MAX_BACKLOG) progress[alert.id] = planRoutes(context, alert, progress[alert.id]);
    if (alert.end !== null) planMandatoryEnds(context, alert);
    policyOf(alert).planSubscribers(context, alert);
  }
  const deliveries = pruneDeliveries({ plan, alerts, routing, nowMs });
  const waiting = new Set(deliveries.flatMap(({ alert, state }) => (state === 'waiting' ? [alert] : [])));
  for (const { id, end, latest } of open) {
    if (end !== null && !waiting.has(id))
      progress[id] = { routes: {}, ...progress[id], evaluated: latest.version, isClosed: true };
  }
  const { sends, wakeMs } = selectDueDeliveries(deliveries, alerts, routing, nowMs);
  const last = alerts.at(-1);
  // A queued notification must be withdrawn if a mute begins or the schedule closes before it is sent.
  if (sends.length > 0 && last !== undefined) plan.wakeAt(nextQuietStartMs(routing, last, nowMs));
  return { log: { deliveries, progress }, sends, wakeMs: Math.min(wakeMs, plan.wakeMs), storms: changedStorms };
}

function planRoutes(
  context: DeliveryPlanContext,
  alert: TrackedAlert,
  before: AlertNotificationState | undefined,
): AlertNotificationState {
  const routes = new Map(Object.entries(before?.routes ?? {}));
  let isChanged = false;
  for (const route of context.routing.routes) {
    const known = routes.get(route.id);
    const next = planRouteDeliveries(context, alert, route, known, before?.evaluated ?? 0);
    if (next === undefined || next === known) continue;
    routes.set(route.id, next);
    isChanged = true;
  }
  const evaluated = alert.latest.version;
  return !isChanged && before?.evaluated === evaluated ? before : { evaluated, routes: Object.fromEntries(routes) };
}

function findSentVersions(deliveries: readonly Delivery[]): ReadonlyMap<string, number> {
  const versions = new Map<string, number>();
  for (const delivery of deliveries) {
    const key = `${delivery.alert}|${deliveryDestinationKey(delivery)}`;
    versions.set(key, Math.max(versions.get(key) ?? 0, delivery.sentVersion ?? 0));
  }
  return versions;
}

/**
 * Plans the notifications that no mute, schedule or route change may suppress: the end of an alert for stateful
 * receivers that may have received its start, and a cancellation for everyone who was notified.
 */
function planMandatoryEnds(context: DeliveryPlanContext, alert: TrackedAlert): void {
  const { plan, routing, sentVersions, nowMs } = context;
  const { latest } = alert;
  const isWithdrawn = latest.kind === 'cancelled' && !policyOf(alert).endsSilently(alert);
  const seen = new Set<string>();
  for (const delivery of plan.deliveries) {
    if (delivery.alert !== alert.id || delivery.cause !== undefined) continue;
    const { route, recipient } = delivery;
    const channel = routing.channels.get(delivery.channel) ?? findDisabled(context, alert, delivery);
    const key = `${route}|${deliveryDestinationKey(delivery)}`;
    if (route === null || channel === undefined || channel.isCall === true || seen.has(key)) continue;
    const mayBeOn = channel.needsEnd && delivery.sentVersion !== undefined;
    const hop = { channel, recipient };
    if (
      !(mayBeOn || (isWithdrawn && mayHaveBeenNotified([delivery]))) ||
      !mayReceiveAlert(routing, hop, toZonedAlert(latest))
    )
      continue;
    seen.add(key);
    const everyChannel = routing.routes.find(({ id }) => id === route)?.route.every_channel ?? false;
    const scope = { alert, route, everyChannel };
    const history = plan.historyOf(scope, hop);
    // Skip if the route has already planned the end, with its fallbacks or earlier transitions.
    const isPlanned = (each: Delivery): boolean =>
      isStateUpdate(each) && each.state === 'waiting' && plan.isWanted(each) && each.dueMs <= nowMs;
    if (
      history.some(isPlanned) ||
      (!mayBeOn && history.some((each) => each.kind === 'cancelled' && plan.isWanted(each)))
    )
      continue;
    const own = history.filter(({ isCovered }) => isCovered !== true);
    const first = Math.max(latest.version, sentVersions.get(`${alert.id}|${deliveryDestinationKey(delivery)}`) ?? 0);
    const need = channel.isMachine
      ? nextNotificationForIntegration(alert, own, first, nowMs)
      : nextNotificationForPerson(alert, mayBeOn ? own : history, first, true);
    plan.want(scope, [hop], () => decideHandoverEnd(context, alert, hop, need));
  }
}

/** The delivery's channel, if it is disabled and its stateful receiver may still show the alert as active. */
function findDisabled(
  { plan, routing, nowMs }: DeliveryPlanContext,
  alert: TrackedAlert,
  delivery: Delivery,
): RoutingChannel | undefined {
  const channel = routing.disabledChannels.get(delivery.channel);
  const untilMs = alert.latest.decidedMs + MAX_END_NOTIFICATION_DELAY_MS;
  if (channel?.needsEnd !== true || delivery.arrived === undefined || nowMs >= untilMs) return undefined;
  plan.wakeAt(untilMs);
  return channel;
}
