/** Estimates the origin of an event again as its stations report more onsets. */
import { leastSeriousStatus } from '../../alerts/alert.ts';
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { isPhaseOf } from './earthquake/wavefield.ts';
import type { Arrival, Origin } from './origin.ts';
import { delaysS, isOnTime, locate, statusOf, toleranceS, withBoundedError, type QuorumEvent } from './quorum-event.ts';
import { inOrder, votersAmong, type Network, type Trigger } from './trigger.ts';

/** An origin is estimated anew for each arrival up to so many, and then when there are so many times as many. */
const MANY_ARRIVALS = 12;
const MANY_MORE_ARRIVALS = 1.5;
/** An earthquake without an origin gets one from this many sites with onsets, if two are sharp, or from one more. */
const SITES_TO_LOCATE = 3;
const SHARP_TO_LOCATE = 2;
/** So many of the earliest and of the strongest stations anchor an origin. */
const ANCHORS = 2;
/** More onsets can show that an origin is less certain than it seemed, but not by more than this: those are another event's. */
const MAX_ERROR_GROWTH = { factor: 2, plusM: 20_000 };

/** Returns the same object until enough new onsets have arrived. */
export function relocate(rule: QuorumRule, event: QuorumEvent, network: Network): QuorumEvent {
  const { origin: before, locatedFrom } = event;
  if (before === undefined && !isEarthquakeRule(rule)) return event;
  const status = statusOf(rule, event);
  const isTrusted = (onset: Trigger): boolean =>
    !isEarthquakeRule(rule) || leastSeriousStatus(onset.status, status) === status;
  const sites = votersAmong(inOrder(onsetsOf(rule, event).filter(isTrusted)));
  const later = laterOnsetsOf(event, sites);
  const count = sites.length + later.length;
  const isWorthIt = count <= MANY_ARRIVALS || count >= locatedFrom * MANY_MORE_ARRIVALS;
  if (!isWorthIt || count <= locatedFrom) return event;
  if (before === undefined) {
    const sharp = sites.filter(({ isEmergent }) => isEmergent !== true).length;
    if (sites.length < SITES_TO_LOCATE + (sharp >= SHARP_TO_LOCATE ? 0 : 1)) return event;
  }
  const origin = locate(rule, sites, network, later);
  const isBetter = origin !== undefined && explainsAnchors(rule, event, origin);
  return { ...event, origin: isBetter ? origin : before, locatedFrom: count };
}

/** The first onset of each station: its vote, or where it has none, the start of its motion. */
function onsetsOf(rule: QuorumRule, event: QuorumEvent): readonly Trigger[] {
  const { members, measurements = [], origin } = event;
  const [first] = members;
  // What shakes on behind the wave says nothing about where it began.
  const votes = members.filter(
    (member) =>
      origin === undefined || (member.isInCoda ? isPhaseOf(rule, event, member) : isWithinWave(rule, origin, member)),
  );
  const voters = new Set(votes.map(({ device }) => device));
  const others = measurements.flatMap(({ device, site, owner, position, status, onset }): Trigger[] => {
    if (first === undefined || onset === undefined || voters.has(device)) return [];
    return [
      {
        ...first,
        device,
        site,
        owner,
        position,
        status,
        onsetUs: onset.timeUs,
        isEmergent: onset.isSharp ? undefined : true,
      },
    ];
  });
  return [...votes, ...others];
}

function laterOnsetsOf({ measurements = [] }: QuorumEvent, sites: readonly Trigger[]): readonly Arrival[] {
  const firstUs = new Map(sites.map(({ device, onsetUs }) => [device, onsetUs]));
  return measurements.flatMap(({ device, position, onset, laterOnsetUs }) => {
    const afterFirst = (timeUs = -Infinity): boolean => timeUs > (firstUs.get(device) ?? Infinity) + 1e6;
    const timeUs = [onset?.isSharp === true ? onset.timeUs : undefined, laterOnsetUs].find(afterFirst);
    return timeUs === undefined ? [] : [{ position, timeUs, kind: 'later' as const }];
  });
}

/** From the fast wave to the slow one. */
function isWithinWave(rule: QuorumRule, origin: Origin, trigger: Trigger): boolean {
  const { fastS, slowS } = delaysS(rule, origin, trigger);
  return fastS >= -toleranceS(rule, origin) && slowS <= toleranceS(rule, origin);
}

/** Many late, weak onsets must not outvote the earliest and the strongest stations. */
function explainsAnchors(rule: QuorumRule, { members, origin: before }: QuorumEvent, origin: Origin): boolean {
  const voters = votersAmong(members);
  const strongest = voters.toSorted((a, b) => b.peak - a.peak);
  const anchors = [...new Set([...voters.slice(0, ANCHORS), ...strongest.slice(0, ANCHORS)])];
  const explained = (by: Origin, isOfWave: typeof isOnTime): number =>
    anchors.filter((anchor) => (anchor.isEmergent ? isWithinWave : isOfWave)(rule, withBoundedError(by), anchor))
      .length;
  if (before === undefined) return explained(origin, isWithinWave) >= anchors.length / 2;
  const decisive = voters.slice(0, ANCHORS).filter((voter) => strongest.indexOf(voter) < ANCHORS);
  const fits = (by: Origin) => (voter: Trigger) => isWithinWave(rule, withBoundedError(by), voter);
  if (!decisive.filter(fits(before)).every(fits(origin))) return false;
  if (origin.errorM > MAX_ERROR_GROWTH.factor * before.errorM + MAX_ERROR_GROWTH.plusM) return false;
  return explained(origin, isOnTime) >= explained(before, isOnTime);
}
