import type { RequiredNotification } from './delivery-plan.ts';
import type { TrackedAlert } from './tracked-alert.ts';

export const BACKLOG_HOLD_MS = 5000;
/** After this much silence, the health check has found the outage that a device is part of. */
const OUTAGE_KNOWN_AFTER_S = 45;
/** Somebody whose rule alerts sooner than this cannot wait for that. */
const MIN_HELD_SILENCE_S = 25;

/** When people may hear of a device's silence, which may yet turn out to be an outage. */
export function silenceHeldUntilMs({ ruleKind, raisedMs, raiseEvidence }: TrackedAlert): number {
  const silentS = ruleKind === 'absence' && raiseEvidence?.still_reporting !== true ? (raiseEvidence?.measure ?? 0) : 0;
  return silentS < MIN_HELD_SILENCE_S ? 0 : raisedMs + (OUTAGE_KNOWN_AFTER_S - silentS) * 1000;
}

/** An alert from a backlog may end a moment later, so people wait briefly and then get one message. */
export function holdLateStart(alert: TrackedAlert, need: RequiredNotification): RequiredNotification {
  if (need.kind !== 'raised' || alert.detectionDelayMs === undefined) return need;
  return { ...need, dueMs: Math.max(need.dueMs ?? 0, alert.raisedMs + BACKLOG_HOLD_MS) };
}
