import { CLOCK_SKEW_WARNING_MS } from '../../telemetry/clock-offset.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { isQuarantined, type FalseTriggers } from './quarantine.ts';
import type { PlacedDevice } from './heard.ts';

/** What is known of a device that stood around when an alert was raised. Times are Unix microseconds by our clock. */
export interface Bystander extends PlacedDevice {
  readonly distanceM: number;
  readonly isDisabled: boolean;
  /** Of what it measured while the wave passed: all that came, and that came in time. */
  readonly readings: number;
  readonly timely: number;
  /** When something was last heard of it before. */
  readonly heardUs: number | undefined;
  /** How far its clock is behind ours, where it was heard since. */
  readonly behindMs: number | undefined;
}

export interface Voted {
  readonly raisedUs: number;
  readonly sites: ReadonlySet<string>;
  readonly owners: ReadonlySet<string>;
  readonly falseTriggers: FalseTriggers;
}

export interface NoVote {
  readonly reason:
    | 'silent'
    | 'disabled'
    | 'late'
    | 'clock'
    | 'too-far'
    | 'not-felt'
    | 'quarantined'
    | 'same-site'
    | 'same-owner';
  readonly sinceUs?: number | undefined;
  readonly behindMs?: number | undefined;
}

/** Why a device has no vote: the first thing that somebody would have to change. */
export function explainNoVote(rule: QuorumRule, bystander: Bystander, voted: Voted): NoVote {
  const { device, site, owner, behindMs, heardUs } = bystander;
  if (bystander.isDisabled) return { reason: 'disabled' };
  // Its readings are there under other times.
  if (behindMs !== undefined && Math.abs(behindMs) >= CLOCK_SKEW_WARNING_MS) return { reason: 'clock', behindMs };
  if (bystander.readings === 0) return { reason: 'silent', sinceUs: heardUs };
  if (bystander.timely === 0) return { reason: 'late' };
  if (bystander.distanceM > rule.within_m) return { reason: 'too-far' };
  if (isQuarantined(rule.quarantine, voted.falseTriggers, device, voted.raisedUs)) return { reason: 'quarantined' };
  if (site !== null && voted.sites.has(site)) return { reason: 'same-site' };
  if (owner !== null && voted.owners.has(owner)) return { reason: 'same-owner' };
  return { reason: 'not-felt' };
}
