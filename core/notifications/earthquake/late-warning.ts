/** Keeps a late notification from announcing something that is over. */
import { carriesWarning, warningEndsMs } from './alert-warning.ts';
import type { RequiredNotification } from '../delivery-plan.ts';
import { BACKLOG_HOLD_MS } from '../late-start.ts';
import type { RouteEntry, RoutingConfig } from '../routing.ts';
import { MAX_RECEIVER_LAG_MS, type TrackedAlert } from '../tracked-alert.ts';

/** A warning delayed longer than this is dropped; the earthquake is reported once its alert ends. */
export const MAX_EARLY_WARNING_AGE_MS = 10 * 60_000;

/** A late quorum can be raised just before its first estimate, which `min_intensity` needs. */
export function holdForEstimate(
  { route }: RouteEntry,
  alert: TrackedAlert,
  need: RequiredNotification | undefined,
): RequiredNotification | undefined {
  if (need?.kind !== 'raised' || alert.detectionDelayMs === undefined || route.min_intensity === undefined) return need;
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
