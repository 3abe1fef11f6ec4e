/** How far a message can rely on the start of a single-device alert. */
import { startsAtEdit } from '../../../core/alerts/alert-start.ts';
import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { FoundExcursion } from './excursion-lookup.ts';

/** A reading that is evaluated this late may be the front of a backlog whose older readings are still to come. */
const BACKLOG_AGE_MS = 10_000;

/** Whether the alert is about a value that crossed a limit and stayed beyond it, so that it has a start and a recovery. */
export const isAboutHeldValue = (ruleKind: string): boolean =>
  kindHas(ruleKind, 'hasLimit') && kindHas(ruleKind, 'holdsMeasure');

/** Whether readings from just before the start are missing or unread, or may still arrive. */
export function mayHaveStartedEarlier(
  { ruleKind, beganMs, raisedMs, raiseEvidence }: TrackedAlert,
  excursion: FoundExcursion | undefined,
  reason: NotificationReason,
): boolean {
  if (excursion?.isStartAfterGap === true) return true;
  if (excursion === undefined && ruleKind === 'threshold' && raiseEvidence && startsAtEdit(raiseEvidence)) return true;
  const mayPrecedeBacklog = isAboutHeldValue(ruleKind) && raisedMs - beganMs > BACKLOG_AGE_MS;
  return reason === 'raised' && mayPrecedeBacklog && excursion?.isStartObserved !== true;
}
