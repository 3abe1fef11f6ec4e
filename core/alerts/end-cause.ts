/** Why an alert ended. Every reader asks `endReasonOf`, and the fields of earlier releases derive from its answer. */
import type { EndReason, Evidence } from './alert.ts';

/** `unwatched`: its rule or device was removed or changed. `lost`: the alert log lost it, so its true end is unknown. */
export type AlertEndCause = 'resolved' | 'false-alarm' | 'unwatched' | 'lost';

/** The actor that cancels the remaining alerts when a rule or the demo is removed, or a backup is restored. */
const REMOVAL_ACTOR = 'operator:telltale';
/** Note of the transition that ends an alert which was active in a restored backup. */
export const RESTORED_NOTE = 'Telltale was restored from a backup.';

export interface EndingTransition {
  readonly kind: string;
  readonly actor: string;
  readonly rule_kind: string;
  readonly note?: string | null | undefined;
  readonly end_reason?: EndReason | null | undefined;
  /** Stated by the public view, which hides the actor. */
  readonly end_cause?: Exclude<AlertEndCause, 'lost'> | undefined;
  readonly evidence: Pick<Evidence, 'fraction' | 'replaced_by' | 'allowed_by'>;
}

/** The recorded reason, or the best guess for a transition that has none. Null if the alert is still active. */
export function endReasonOf(transition: EndingTransition): EndReason | null {
  if (transition.kind !== 'cleared' && transition.kind !== 'cancelled') return null;
  return transition.end_reason ?? inferEndReason(transition);
}

/** Releases before 0.7.0 record no reason. Their transitions do not show maintenance or a calibration. */
function inferEndReason({ kind, actor, note, rule_kind: ruleKind, end_cause: stated, evidence }: EndingTransition) {
  if (actor === REMOVAL_ACTOR) return note === RESTORED_NOTE ? 'lost' : 'unwatched';
  if (kind === 'cleared') return 'recovered';
  if (stated !== undefined) return stated === 'false-alarm' ? 'false_alarm' : 'unwatched';
  if (actor !== 'detection') return 'false_alarm';
  if (evidence.replaced_by !== undefined) return 'replaced';
  if (evidence.allowed_by !== undefined) return 'limits_changed';
  // A recount that falls short still has some votes.
  return ruleKind === 'quorum' && (evidence.fraction ?? 0) > 0 ? 'false_alarm' : 'unwatched';
}

/** The coarser cause that the public view states. */
export function endCauseOf(transition: EndingTransition): Exclude<AlertEndCause, 'lost'> | null {
  if (transition.kind !== 'cancelled') return transition.kind === 'cleared' ? 'resolved' : null;
  return endReasonOf(transition) === 'false_alarm' ? 'false-alarm' : 'unwatched';
}
