/** What a message says about a group of alerts, limited to its recipient's zones. Times are Unix milliseconds. */
import { memberStateOf, type Outage } from '../health/outage.ts';

export interface NamedDevices {
  /** The first few. */
  readonly names: readonly string[];
  readonly count: number;
}

export interface OutageFacts extends Pick<Outage, 'id' | 'cause' | 'subject' | 'beganMs' | 'recoveredMs' | 'endedMs'> {
  readonly kind: 'outage';
  readonly total: number;
  readonly back: number;
  /** Before the end, all that are not back. After it, only those that should have reported by now. */
  readonly silent: NamedDevices;
  /** After the end: those that report too rarely to tell, and when the last of them is due. */
  readonly notDue: NamedDevices & { readonly byMs: number };
  readonly unwatched: NamedDevices;
}

export interface RecurrenceFacts {
  readonly kind: 'recurrence';
  readonly id: string;
  readonly crossings: number;
  /** The first crossing. */
  readonly beganMs: number;
  /** The time without a crossing after which the all-clear is sent. */
  readonly windowMs: number;
  /** Set in the all-clear: when the last crossing ended. */
  readonly endedMs?: number | undefined;
}

export type GroupFacts = OutageFacts | RecurrenceFacts;

const MAX_NAMED = 10;

/** @param isVisible whether the recipient may learn of a device in these zones */
export function describeOutage(outage: Outage, isVisible: (zones: readonly string[]) => boolean): OutageFacts {
  const { id, cause, subject, beganMs, recoveredMs, endedMs } = outage;
  const members = outage.members.filter(({ zones }) => isVisible(zones));
  const inState = (state: ReturnType<typeof memberStateOf>) =>
    members.filter((member) => memberStateOf(member, outage) === state);
  const notDue = inState('not-due');
  const name = (some: typeof members): NamedDevices => ({
    names: some.slice(0, MAX_NAMED).map((member) => member.name),
    count: some.length,
  });
  return {
    kind: 'outage',
    id,
    cause,
    subject,
    beganMs,
    recoveredMs,
    endedMs,
    total: members.length,
    back: inState('back').length,
    silent: name(inState('offline')),
    notDue: { ...name(notDue), byMs: notDue.reduce((last, { releaseMs = 0 }) => Math.max(last, releaseMs), 0) },
    unwatched: name(inState('unwatched')),
  };
}
