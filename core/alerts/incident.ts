/** What the alert log records of an incident: the alerts that it consists of, when each began, and why it ended. */
import type { EndReason, Evidence } from './alert.ts';
import { endReasonOf, type EndingTransition } from './end-cause.ts';

export interface IncidentFields {
  readonly incident?: string | undefined;
  readonly follows?: string | undefined;
  readonly end_reason?: EndReason | undefined;
}

/** An earlier alert of the same incident. It has no `incident` if a release before 0.7.0 has written it. */
interface Predecessor {
  readonly alert_id: string;
  readonly incident?: string | undefined;
}

export function linkTo({ alert_id: id, incident = id }: Predecessor): IncidentFields {
  return { incident, follows: id };
}

/** New limits do not move the start of an excursion that goes on. */
export function inheritStart(raise: Evidence, replaced: Evidence): Evidence {
  const sinceUs = replaced.since_us;
  const isSameSeries = replaced.readings.at(-1)?.metric === raise.readings.at(-1)?.metric;
  if (sinceUs === undefined || !isSameSeries) return raise;
  return { ...raise, since_us: Math.min(sinceUs, raise.since_us ?? sinceUs) };
}

export type RecordedStart = Pick<Evidence, 'since_us' | 'side'>;

/** Every transition repeats these fields of the raise, so that a reader needs only the latest. */
export function recordedStartOf({ since_us: sinceUs, side }: RecordedStart = {}): RecordedStart {
  return { ...(sinceUs !== undefined && { since_us: sinceUs }), ...(side !== undefined && { side }) };
}

/** Completes an ending whose author gave no reason, such as a quorum's. */
export function endReasonField(transition: EndingTransition): Pick<IncidentFields, 'end_reason'> {
  const reason = endReasonOf(transition);
  return reason === null ? {} : { end_reason: reason };
}
