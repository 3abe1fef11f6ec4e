/** How far a message can rely on the start of a single-device alert. */
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { isRuleScheduledAndUnmuted } from '../../../core/detection/rules/active-hours.ts';
import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import type { TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import type { FoundExcursion } from './excursion-lookup.ts';

/** An alert that is raised this close to the end of a suppression was probably waiting for it. */
const SUPPRESSION_END_TOLERANCE_MS = 5000;
/** A reading that is evaluated this late may be the front of a backlog whose older readings are still to come. */
const BACKLOG_AGE_MS = 10_000;

/** Whether the alert is about a value that crossed a limit and stayed beyond it, so that it has a start and a recovery. */
export const isAboutHeldValue = (ruleKind: string): boolean =>
  kindHas(ruleKind, 'hasLimit') && kindHas(ruleKind, 'holdsMeasure');

/** Whether maintenance, a mute or a schedule held the alert back, so that only stored readings have its start. */
export function wasRaiseSuppressed(
  { ruleKind, subject, beganMs }: TrackedAlert,
  rule: Rule | undefined,
  device: DeviceRecord | undefined,
): boolean {
  // The evidence of an absence has the length of the silence.
  if (ruleKind === 'absence') return false;
  if (Math.abs(beganMs - (device?.maintenance_until_ms ?? Infinity)) <= SUPPRESSION_END_TOLERANCE_MS) return true;
  const beforeUs = (beganMs - SUPPRESSION_END_TOLERANCE_MS) * 1000;
  return rule !== undefined && !isRuleScheduledAndUnmuted(rule, subject, beforeUs);
}

/** No alert has this version, so the end and the peak of such a measurement come from the transitions. */
const NO_VERSION = 0;

/** Adds the start that the notifier remembers, if the readings were out of reach or lack the alert that was taken over. */
export function withKnownStart(
  { ruleKind, start, end, raiseEvidence }: TrackedAlert,
  found: FoundExcursion | undefined,
): FoundExcursion | undefined {
  if (start === undefined || !isAboutHeldValue(ruleKind)) return found;
  const known = { started_ms: start.atMs, isStartAfterGap: start.isUncertain, isStartObserved: !start.isUncertain };
  if (found === undefined) return { version: NO_VERSION, ended_ms: null, is_boolean: false, peak: null, ...known };
  const isTakeover = end === null && raiseEvidence?.replaces !== undefined;
  return isTakeover && Math.floor(start.atMs) < Math.floor(found.started_ms) ? { ...found, ...known } : found;
}

export const mayPrecedeBacklog = ({ ruleKind, beganMs, raisedMs }: TrackedAlert): boolean =>
  isAboutHeldValue(ruleKind) && raisedMs - beganMs > BACKLOG_AGE_MS;
