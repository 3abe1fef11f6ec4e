import type { Evidence } from './alert.ts';

export interface RaisedAlert {
  readonly ruleKind: string;
  /** Event time of the raise, in Unix milliseconds. */
  readonly beganMs: number;
  /** The evidence of the raise. */
  readonly raise: Evidence;
  /** The rule's `duration_s`, or 0 if the rule is unknown. Only the estimate needs it. */
  readonly durationS: number;
}

/** When an alert's condition began, in Unix milliseconds: as detection recorded it, or else an estimate. */
export function alertStartMs(alert: RaisedAlert): number {
  const sinceUs = alert.raise.since_us ?? alert.raise.formula?.since_us;
  return sinceUs === undefined ? estimateStartMs(alert) : sinceUs / 1000;
}

/** New limits count from their edit, although the value that they found is older. Only stored readings say how old. */
export const startsAtEdit = ({ since_us: sinceUs = -Infinity, readings }: Evidence): boolean =>
  (readings.at(-1)?.time_us ?? Infinity) < sinceUs;

/** Releases before 0.7.0 record only a formula's start. After an edit or a mute, this estimate is too late. */
function estimateStartMs({ ruleKind, beganMs, raise, durationS }: RaisedAlert): number {
  // A handover does not wait for the new rule's hold time.
  if (raise.replaces !== undefined) return Math.min(beganMs, (raise.readings.at(-1)?.time_us ?? Infinity) / 1000);
  return beganMs - (ruleKind === 'absence' ? (raise.measure ?? 0) : durationS) * 1000;
}
