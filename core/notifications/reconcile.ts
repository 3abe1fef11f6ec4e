import { chooseSends, type ReadySend } from './choose-sends.ts';
import { DeliveryPlan, type DeliveryIdFactory } from './delivery-plan.ts';
import { destinationOf, type Delivery } from './delivery.ts';
import type { AlertProgress, NotificationLog } from './notification-log.ts';
import { planMandatoryEnds } from './plan-ends.ts';
import { planRoute, type PlanContext } from './plan-route.ts';
import { planSubscribers } from './plan-subscribers.ts';
import { nextQuietStartMs } from './quiet-hours.ts';
import type { Routing } from './routing.ts';
import { settleDeliveries } from './settle.ts';
import type { StormWindow, StormWindows } from './storm.ts';
import type { TrackedAlert } from './tracked-alert.ts';

export interface ReconcileInput {
  /** Alerts of one rule and subject, oldest first. Only the last can be active. */
  readonly alerts: readonly TrackedAlert[];
  readonly routing: Routing;
  readonly log: NotificationLog;
  readonly storms: StormWindows;
  /** Unix milliseconds. */
  readonly nowMs: number;
  readonly idOf: DeliveryIdFactory;
}

export interface ReconcileResult {
  /** The updated log. Unchanged entries keep their object identity. */
  readonly log: NotificationLog;
  /** What to send now: at most one message per destination. */
  readonly sends: readonly ReadySend[];
  /** When to reconcile again if nothing else happens; Infinity for never. */
  readonly wakeMs: number;
  /** The storm windows that changed. */
  readonly storms: StormWindows;
}

/** While a receiver is down, only this many of the newest alerts per rule and device stay queued for it. */
const MAX_BACKLOG = 100;

/**
 * Compares the notifications that each recipient should have with those already sent. A pure function: run it after
 * every transition, configuration change, delivery result and timer.
 */
export function reconcileNotifications({ alerts, routing, log, storms, nowMs, idOf }: ReconcileInput): ReconcileResult {
  const plan = new DeliveryPlan(log.deliveries, idOf, nowMs);
  const changedStorms = new Map<string, StormWindow>();
  const context: PlanContext = {
    plan,
    routing,
    nowMs,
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
    planSubscribers(context, alert);
  }
  const deliveries = settleDeliveries({ plan, alerts, routing, nowMs });
  const waiting = new Set(deliveries.flatMap(({ alert, state }) => (state === 'waiting' ? [alert] : [])));
  for (const { id, end, latest } of open) {
    if (end !== null && !waiting.has(id))
      progress[id] = { routes: {}, ...progress[id], evaluated: latest.version, isClosed: true };
  }
  const { sends, wakeMs } = chooseSends(deliveries, alerts, routing, nowMs);
  const last = alerts.at(-1);
  // A queued notification must be withdrawn if a mute begins or the schedule closes before it is sent.
  if (sends.length > 0 && last !== undefined) plan.wakeAt(nextQuietStartMs(routing, last, nowMs));
  return { log: { deliveries, progress }, sends, wakeMs: Math.min(wakeMs, plan.wakeMs), storms: changedStorms };
}

function planRoutes(context: PlanContext, alert: TrackedAlert, before: AlertProgress | undefined): AlertProgress {
  const routes = new Map(Object.entries(before?.routes ?? {}));
  let isChanged = false;
  for (const route of context.routing.routes) {
    const known = routes.get(route.id);
    const next = planRoute(context, alert, route, known, before?.evaluated ?? 0);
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
    const key = `${delivery.alert}|${destinationOf(delivery)}`;
    versions.set(key, Math.max(versions.get(key) ?? 0, delivery.sentVersion ?? 0));
  }
  return versions;
}
