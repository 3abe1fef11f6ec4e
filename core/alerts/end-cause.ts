/** `unwatched`: its rule or device was removed or changed. `lost`: the alert log lost it, so its true end is unknown. */
export type AlertEndCause = 'resolved' | 'false-alarm' | 'unwatched' | 'lost';

/** The actor that cancels the remaining alerts when a rule or the demo is removed. */
const REMOVAL_ACTOR = 'operator:telltale';

export interface EndingTransition {
  readonly kind: string;
  readonly actor: string;
  readonly rule_kind: string;
  /** Stated by the public view, which hides the actor. */
  readonly end_cause?: Exclude<AlertEndCause, 'lost'> | undefined;
  readonly evidence: { readonly fraction?: number | undefined };
}

/** Only an operator or a quorum recount marks a false alarm; other cancellations are configuration changes. */
export function endCauseOf(transition: EndingTransition): Exclude<AlertEndCause, 'lost'> | null {
  const { kind, actor, rule_kind: ruleKind, end_cause: stated, evidence } = transition;
  if (kind !== 'cancelled') return kind === 'cleared' ? 'resolved' : null;
  if (stated !== undefined) return stated;
  if (actor !== 'detection') return actor === REMOVAL_ACTOR ? 'unwatched' : 'false-alarm';
  return ruleKind === 'quorum' && (evidence.fraction ?? 0) > 0 ? 'false-alarm' : 'unwatched';
}
