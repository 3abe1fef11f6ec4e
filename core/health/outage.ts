/** An outage is one cause that silences several devices. Each device keeps its alert. Times are Unix milliseconds. */
import type { ReadingDelay } from '../detection/kinds/reading-delay.ts';

/** The first four go from the narrowest to the widest. A `telltale` outage is a gap in ingest, and groups no alerts. */
export const OUTAGE_CAUSES = ['gateway', 'broker', 'site', 'network', 'telltale'] as const;
export type OutageCause = (typeof OUTAGE_CAUSES)[number];

export interface OutageMember {
  readonly device: string;
  readonly name: string;
  readonly zones: readonly string[];
  /** Its last message before the outage. */
  readonly silentSinceMs: number;
  /** How long it may take to report: one and a half intervals. */
  readonly allowedMs: number;
  readonly backMs?: number | undefined;
  /** From then on, an alert of the device that is still active is sent by itself. It may lie in the future. */
  readonly releaseMs?: number | undefined;
  /** It was disabled, removed or put into maintenance before it came back. */
  readonly isUnwatched?: boolean | undefined;
}

export interface OutageAcknowledgement {
  readonly by: string;
  readonly atMs: number;
  /** It covers the members in these zones; null for all. */
  readonly zones: readonly string[] | null;
  readonly note?: string | undefined;
}

export interface Outage {
  readonly id: string;
  readonly cause: OutageCause;
  /** The gateway for the causes `gateway` and `broker`, and the site for `site`. Otherwise null. */
  readonly subject: { readonly id: string; readonly name: string } | null;
  readonly beganMs: number;
  /** Since when the cause has been gone. It is removed if the cause returns before the end. */
  readonly recoveredMs?: number | undefined;
  /** When the all-clear became due. An outage that has ended never opens again. */
  readonly endedMs?: number | undefined;
  readonly members: readonly OutageMember[];
  readonly acknowledgements: readonly OutageAcknowledgement[];
  /** When an acknowledgement was last withdrawn. Escalation counts from then. */
  readonly withdrawnMs?: number | undefined;
}

export interface FoundMember extends OutageMember {
  /** Its last message, which is after `silentSinceMs` if it has come back and fallen silent again. */
  readonly heardMs?: number | undefined;
  readonly delay?: ReadingDelay | undefined;
}

/** An outage as the health check knows it. */
export interface FoundOutage extends Omit<Outage, 'acknowledgements' | 'withdrawnMs'> {
  readonly members: readonly FoundMember[];
  /** None of its members has had an alert, so nobody knows of it. */
  readonly isTentative?: boolean | undefined;
}

/** `not-due`: the outage has ended, and the device reports too rarely to tell whether it is back. */
export const MEMBER_STATES = ['offline', 'back', 'not-due', 'unwatched'] as const;

export function memberStateOf(
  { backMs, releaseMs = 0, isUnwatched }: OutageMember,
  { endedMs = Infinity }: Pick<Outage, 'endedMs'>,
): (typeof MEMBER_STATES)[number] {
  if (backMs !== undefined) return 'back';
  if (isUnwatched === true) return 'unwatched';
  return releaseMs <= endedMs ? 'offline' : 'not-due';
}

/** @param scope null for all zones */
export const isMemberIn = ({ zones }: Pick<OutageMember, 'zones'>, scope: readonly string[] | null): boolean =>
  scope === null || zones.some((zone) => scope.includes(zone));

/** The first acknowledgement that covers any of these members, provided that each of them is covered by one. */
export function acknowledgementOf({ members, acknowledgements }: Pick<Outage, 'members' | 'acknowledgements'>) {
  if (!members.every((member) => acknowledgements.some(({ zones }) => isMemberIn(member, zones)))) return undefined;
  return acknowledgements.find(({ zones }) => members.some((member) => isMemberIn(member, zones)));
}
