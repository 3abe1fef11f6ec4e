import { concernOf } from '../alerts/concern.ts';
import { isAheadMs } from '../time/clock-step.ts';
import { nextLocalTimeOccurrenceMs } from '../time/next-time-of-day.ts';
import { policyOf } from './choose-policy.ts';
import type { RouteEntry } from './routing.ts';
import { isFoundLate, type TrackedAlert } from './tracked-alert.ts';

/** Number of notifications to people that a route has sent since `fromMs` (Unix milliseconds). */
export interface AlertStormWindow {
  readonly fromMs: number;
  readonly count: number;
}

/** Storm windows by route and severity. */
export type AlertStormWindows = ReadonlyMap<string, AlertStormWindow>;

/** Time to wait for the rest of a backfill upload before summarising its past alerts. */
const PAST_GATHER_MS = 5000;
const PAST_SPACING_MS = 60_000;

/** Counts a notification against the storm limit. Returns when its summary is due, or null to send it now. */
export function applyAlertStormLimit(
  windows: { get(key: string): AlertStormWindow | undefined; set(key: string, window: AlertStormWindow): void },
  routing: RouteEntry,
  alert: TrackedAlert,
  nowMs: number,
): number | null {
  const { latest, peak, end } = alert;
  const { id, route } = routing;
  if (route.summary_at !== undefined) return nextLocalTimeOccurrenceMs(nowMs, route.summary_at, route.time_zone);
  if (isFoundLate(alert)) return nextPastSummaryMs(windows, routing, nowMs);
  if (policyOf(alert).isUrgent || (end === null ? latest : peak).severity === 'Extreme') return null;
  // Ends and hazards have separate windows, so that all-clears never delay a new alert, nor warm fridges a leak.
  const key = end === null ? `${id}|${latest.severity}|${isHazard(alert)}` : `${id}|ended`;
  const lengthMs = route.storm.within_s * 1000;
  const known = windows.get(key);
  const { fromMs, count } =
    known !== undefined && nowMs < known.fromMs + lengthMs && !isAheadMs(known.fromMs, nowMs)
      ? known
      : { fromMs: nowMs, count: 0 };
  windows.set(key, { fromMs, count: count + 1 });
  return count >= route.storm.after ? fromMs + lengthMs : null;
}

function isHazard({ ruleKind, latest: { evidence } }: TrackedAlert): boolean {
  const values = evidence.readings.map(({ metric }) => ({ metric, unit: evidence.unit }));
  return concernOf(ruleKind, evidence.formula?.inputs ?? values) === 'hazard';
}

/** When the next summary of a route's past alerts is due: soon after the first, then once per storm window at most. */
function nextPastSummaryMs(
  windows: Parameters<typeof applyAlertStormLimit>[0],
  { id, route }: RouteEntry,
  nowMs: number,
): number {
  const key = `${id}|past`;
  const storedMs = windows.get(key)?.fromMs ?? -Infinity;
  const lastMs = isSummaryTooLate(route, storedMs, nowMs) ? -Infinity : storedMs;
  if (lastMs > nowMs) return lastMs;
  const dueMs = Math.max(nowMs + PAST_GATHER_MS, lastMs + Math.max(PAST_SPACING_MS, route.storm.within_s * 1000));
  windows.set(key, { fromMs: dueMs, count: 1 });
  return dueMs;
}

/** Whether a summary is due later than its route ever holds one, as after the clock was set back. */
export const isSummaryTooLate = (route: RouteEntry['route'], dueMs: number, nowMs: number): boolean =>
  route.summary_at === undefined && isAheadMs(dueMs - Math.max(PAST_SPACING_MS, route.storm.within_s * 1000), nowMs);
