/** The open triggers, which wait for a quorum, and the stations that may vote. */
import type { QuorumRule } from '../rules/rule.ts';
import { expireFalseTriggers, isQuarantined, withFalseTrigger } from './quarantine.ts';
import type { QuorumState } from './quorum-state.ts';
import type { StationNetwork, Trigger } from './trigger.ts';
import { triggerRetentionS } from './window.ts';

/**
 * Limits on open triggers; the oldest are evicted. The per-owner limit stops one owner's flood from evicting other
 * triggers.
 */
const MAX_OPEN = 2000;
const MAX_OPEN_PER_OWNER = 8;

interface VoteOptions {
  /** The trigger does not count towards quarantine. */
  readonly isExcused?: boolean;
  /** A trigger within this time of the device's last one only repeats it. */
  readonly repeatUs?: number;
  readonly maxPerDevice?: number;
}

export function addVote(
  rule: QuorumRule,
  before: QuorumState,
  trigger: Trigger,
  nowUs: number,
  { isExcused = false, repeatUs = 0, maxPerDevice = 1 }: VoteOptions = {},
): QuorumState {
  // Ignore stale triggers, such as the backlog after an hour without an associator.
  const isPast = nowUs - trigger.onsetUs > triggerRetentionS(rule) * 1e6;
  if (isPast || isKnown(before, trigger, 0)) return before;
  const falseTriggers = isExcused
    ? before.falseTriggers
    : withFalseTrigger(rule.quarantine, before.falseTriggers, trigger.device, nowUs);
  if (isQuarantined(rule.quarantine, falseTriggers, trigger.device, nowUs)) {
    const open = before.open.filter(({ device }) => device !== trigger.device);
    return { ...before, open, falseTriggers };
  }
  const isRepeated = repeatUs > 0 && isKnown(before, trigger, repeatUs);
  return { ...before, falseTriggers, open: isRepeated ? before.open : withOpen(before.open, trigger, maxPerDevice) };
}

export function hasNewVote(before: QuorumState, after: QuorumState, device: string): boolean {
  const newest = after.open.at(-1);
  return newest?.device === device && !before.open.includes(newest);
}

/** Expires open triggers and quarantine records. */
export function expireVotes(rule: QuorumRule, before: QuorumState, nowUs: number): QuorumState {
  const falseTriggers = expireFalseTriggers(rule.quarantine, before.falseTriggers, nowUs);
  const open = before.open.filter(({ onsetUs }) => nowUs - onsetUs <= triggerRetentionS(rule) * 1e6);
  const isUnchanged = open.length === before.open.length && falseTriggers === before.falseTriggers;
  return isUnchanged ? before : { ...before, open, falseTriggers };
}

/** Hides quarantined and unresponsive stations, so that their silence is no evidence against an event. */
export function healthyStations(
  rule: QuorumRule,
  network: StationNetwork,
  { falseTriggers, unresponsive }: QuorumState,
  nowUs: number,
): StationNetwork {
  const isExcluded = (device: string): boolean => isQuarantined(rule.quarantine, falseTriggers, device, nowUs);
  return {
    moving: network.moving,
    strongest: network.strongest,
    isLagging: network.isLagging,
    isExcluded,
    *onlineStations(around, radiusM) {
      const dead = new Set(unresponsive);
      for (const station of network.onlineStations(around, radiusM)) {
        if (!isExcluded(station.device) && !dead.has(station.device)) yield station;
      }
    },
  };
}

function withOpen(open: readonly Trigger[], trigger: Trigger, maxPerDevice: number): readonly Trigger[] {
  const evictOldest = (triggers: readonly Trigger[], isAlike: (other: Trigger) => boolean, max: number) => {
    const alike = triggers.filter(isAlike);
    const surplus = new Set(alike.slice(0, Math.max(0, alike.length + 1 - max)));
    return triggers.filter((other) => !surplus.has(other));
  };
  const others = evictOldest(open, ({ device }) => device === trigger.device, maxPerDevice);
  const isOfOwner = ({ owner }: Trigger): boolean => owner !== null && owner === trigger.owner;
  return [...evictOldest(others, isOfOwner, MAX_OPEN_PER_OWNER), trigger].slice(-MAX_OPEN);
}

function isKnown({ open, events }: QuorumState, { device, onsetUs }: Trigger, sameUs: number): boolean {
  const matches = (known: Trigger): boolean => known.device === device && known.onsetUs >= onsetUs - sameUs;
  return open.some(matches) || events.some(({ members }) => members.some(matches));
}
