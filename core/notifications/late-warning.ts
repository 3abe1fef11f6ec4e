/** Keeps a late notification from announcing something that is over. */
import { carriesWarning, warningEndsMs } from './alert-warning.ts';
import type { RequiredNotification } from './delivery-plan.ts';
import type { RouteEntry, RoutingConfig } from './routing.ts';
import { MAX_RECEIVER_LAG_MS, type TrackedAlert } from './tracked-alert.ts';

const BACKLOG_HOLD_MS = 5000;

/** An alert from a backlog may end a moment later, so people wait briefly and then get one message. Never a quorum. */
export function holdLateStart(alert: TrackedAlert, need: RequiredNotification): RequiredNotification {
  if (need.kind !== 'raised' || alert.detectionDelayMs === undefined || alert.ruleKind === 'quorum') return need;
  return { ...need, dueMs: Math.max(need.dueMs ?? 0, alert.raisedMs + BACKLOG_HOLD_MS) };
}

/** A late quorum can be raised just before its first estimate, which `min_intensity` needs. */
export function holdForEstimate(
  { route }: RouteEntry,
  alert: TrackedAlert,
  need: RequiredNotification | undefined,
): RequiredNotification | undefined {
  const isLateQuorum = alert.ruleKind === 'quorum' && alert.detectionDelayMs !== undefined;
  if (need?.kind !== 'raised' || !isLateQuorum || route.min_intensity === undefined) return need;
  return { ...need, dueMs: alert.raisedMs + BACKLOG_HOLD_MS };
}

/**
 * Until when a route may start a machine for an active earthquake, in Unix milliseconds. Only a route with
 * `min_intensity` has a deadline: any other may feed a log, which needs every start. A fresh estimate is always sent,
 * so that a wrong clock cannot silence a siren.
 */
export function machineStartDeadlineMs(
  { zoneOutline }: RoutingConfig,
  { route, reach }: RouteEntry,
  alert: TrackedAlert,
): number {
  if (route.min_intensity === undefined || !carriesWarning(alert) || alert.end !== null) return Infinity;
  const outlines = (route.zones ?? reach ?? []).map((zone) => zoneOutline?.(zone));
  return Math.max(warningEndsMs(alert, outlines), alert.detectedMs + MAX_RECEIVER_LAG_MS);
}
