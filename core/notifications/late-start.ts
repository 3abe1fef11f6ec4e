import type { RequiredNotification } from './delivery-plan.ts';
import type { TrackedAlert } from './tracked-alert.ts';

export const BACKLOG_HOLD_MS = 5000;

/** An alert from a backlog may end a moment later, so people wait briefly and then get one message. */
export function holdLateStart(alert: TrackedAlert, need: RequiredNotification): RequiredNotification {
  if (need.kind !== 'raised' || alert.detectionDelayMs === undefined) return need;
  return { ...need, dueMs: Math.max(need.dueMs ?? 0, alert.raisedMs + BACKLOG_HOLD_MS) };
}
