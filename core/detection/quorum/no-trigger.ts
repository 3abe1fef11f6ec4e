import { CLOCK_SKEW_WARNING_MS } from '../../telemetry/clock-offset.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { isQuarantined, type FalseTriggerTimesByDevice } from './quarantine.ts';
import type { LocatedDevice } from './presence.ts';

/** A nearby station that did not contribute to an alert. Times are Unix microseconds by the server's clock. */
export interface NonVotingStation extends LocatedDevice {
  readonly distanceM: number;
  readonly isDisabled: boolean;
  /** Number of readings taken while the wave passed: all that arrived, and those that arrived in time. */
  readonly readings: number;
  readonly timely: number;
  /** When the station was last seen before the alert. */
  readonly heardUs: number | undefined;
  /** How far the station's clock is behind the server's, if it has been seen since. */
  readonly behindMs: number | undefined;
}

export interface QuorumOutcome {
  readonly raisedUs: number;
  readonly sites: ReadonlySet<string>;
  readonly owners: ReadonlySet<string>;
  readonly falseTriggers: FalseTriggerTimesByDevice;
}

export interface NoTriggerExplanation {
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

/** Why a station did not contribute to an alert. Returns the first reason that an operator would have to fix. */
export function explainNoTrigger(
  rule: QuorumRule,
  station: NonVotingStation,
  outcome: QuorumOutcome,
): NoTriggerExplanation {
  const { device, site, owner, behindMs, heardUs } = station;
  if (station.isDisabled) return { reason: 'disabled' };
  // With a wrong clock, the station's readings exist but are stored under other times.
  if (behindMs !== undefined && Math.abs(behindMs) >= CLOCK_SKEW_WARNING_MS) return { reason: 'clock', behindMs };
  if (station.readings === 0) return { reason: 'silent', sinceUs: heardUs };
  if (station.timely === 0) return { reason: 'late' };
  if (station.distanceM > rule.within_m) return { reason: 'too-far' };
  if (isQuarantined(rule.quarantine, outcome.falseTriggers, device, outcome.raisedUs)) return { reason: 'quarantined' };
  if (site !== null && outcome.sites.has(site)) return { reason: 'same-site' };
  if (owner !== null && outcome.owners.has(owner)) return { reason: 'same-owner' };
  return { reason: 'not-felt' };
}
