/** Re-estimates an event's origin as its stations report more onsets. */
import { leastSeriousStatus } from '../../alerts/alert.ts';
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { isSeismicPhaseOf } from './earthquake/wavefield.ts';
import type { WaveArrival, EventOrigin } from './origin.ts';
import {
  phaseResidualsS,
  matchesPredictedArrival,
  locateOrigin,
  eventStatusOf,
  arrivalToleranceS,
  capLocationError,
  type QuorumEvent,
} from './quorum-event.ts';
import { sortedByOnset, independentVoters, type StationNetwork, type Trigger } from './trigger.ts';

/**
 * The origin is re-estimated for every arrival up to this count, and then whenever the count has grown by the factor
 * below.
 */
const MANY_ARRIVALS = 12;
const RELOCATE_GROWTH_FACTOR = 1.5;
/**
 * An unlocated earthquake is located from this many sites with onsets if two onsets are sharp, otherwise from one more.
 */
const SITES_TO_LOCATE = 3;
const SHARP_TO_LOCATE = 2;
/** Number of earliest stations, and of strongest stations, that a new origin must explain. */
const ANCHORS = 2;
/**
 * More onsets may increase an origin's error by at most this much. A larger increase means that they belong to another
 * event.
 */
const MAX_ERROR_GROWTH = { factor: 2, plusM: 20_000 };

/** Returns the same object until enough new onsets have arrived. */
export function relocateEvent(rule: QuorumRule, event: QuorumEvent, network: StationNetwork): QuorumEvent {
  const { origin: before, locatedFrom } = event;
  if (before === undefined && !isEarthquakeRule(rule)) return event;
  const status = eventStatusOf(rule, event);
  const isTrusted = (onset: Trigger): boolean =>
    !isEarthquakeRule(rule) || leastSeriousStatus(onset.status, status) === status;
  const sites = independentVoters(sortedByOnset(onsetsOf(rule, event).filter(isTrusted)));
  const later = laterOnsetsOf(event, sites);
  const count = sites.length + later.length;
  const isDue = count <= MANY_ARRIVALS || count >= locatedFrom * RELOCATE_GROWTH_FACTOR;
  if (!isDue || count <= locatedFrom) return event;
  if (before === undefined) {
    const sharp = sites.filter(({ isEmergent }) => isEmergent !== true).length;
    if (sites.length < SITES_TO_LOCATE + (sharp >= SHARP_TO_LOCATE ? 0 : 1)) return event;
  }
  const origin = locateOrigin(rule, sites, network, later);
  const isBetter =
    origin !== undefined && explainsAnchors(rule, event, origin) && explainsMissedOnsets(rule, event, origin);
  return { ...event, origin: isBetter ? origin : before, locatedFrom: count };
}

/** The first onset of each station: its vote, or the start of its motion if it has no vote. */
function onsetsOf(rule: QuorumRule, event: QuorumEvent): readonly Trigger[] {
  const { measurements = [], origin } = event;
  const members = timedMembersOf(event);
  const [first] = event.members;
  // Triggers in the coda say nothing about the origin.
  const votes = members.filter(
    (member) =>
      origin === undefined ||
      (member.isInCoda ? isSeismicPhaseOf(rule, event, member) : isWithinWave(rule, origin, member)),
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

/** The members without the stations whose onset was lost in a gap. What those pick later is an S wave or an aftershock. */
function timedMembersOf({ members, measurements = [] }: QuorumEvent): readonly Trigger[] {
  const untimed = new Set(measurements.filter(({ resumedUs }) => resumedUs !== undefined).map(({ device }) => device));
  return untimed.size === 0 ? members : members.filter(({ device }) => !untimed.has(device));
}

/**
 * Strong motion that was under way when its station's data resumed cannot come from a later earthquake. A noisy station
 * also seems to be moving from its start, so such stations must not outvote a larger number with onsets.
 */
function explainsMissedOnsets(rule: QuorumRule, event: QuorumEvent, origin: EventOrigin): boolean {
  const reached = (event.measurements ?? []).flatMap(({ position, resumedUs, isStrong }) =>
    resumedUs === undefined || !isStrong
      ? []
      : [phaseResidualsS(rule, origin, { position, onsetUs: resumedUs }).fastS >= -arrivalToleranceS(rule)],
  );
  const unexplained = reached.filter((isReached) => !isReached).length;
  return unexplained <= reached.length / 2 || unexplained < timedMembersOf(event).length;
}

function laterOnsetsOf({ measurements = [] }: QuorumEvent, sites: readonly Trigger[]): readonly WaveArrival[] {
  const firstUs = new Map(sites.map(({ device, onsetUs }) => [device, onsetUs]));
  return measurements.flatMap(({ device, position, onset, laterOnsetUs }) => {
    const afterFirst = (timeUs = -Infinity): boolean => timeUs > (firstUs.get(device) ?? Infinity) + 1e6;
    const timeUs = [onset?.isSharp === true ? onset.timeUs : undefined, laterOnsetUs].find(afterFirst);
    return timeUs === undefined ? [] : [{ position, timeUs, kind: 'later' as const }];
  });
}

/** Whether the onset lies between the fast and the slow arrival. */
function isWithinWave(rule: QuorumRule, origin: EventOrigin, trigger: Trigger): boolean {
  const { fastS, slowS } = phaseResidualsS(rule, origin, trigger);
  return fastS >= -arrivalToleranceS(rule, origin) && slowS <= arrivalToleranceS(rule, origin);
}

/** Many late, weak onsets must not outvote the earliest and the strongest stations. */
function explainsAnchors(rule: QuorumRule, event: QuorumEvent, origin: EventOrigin): boolean {
  const { origin: before } = event;
  const voters = independentVoters(timedMembersOf(event));
  const strongest = voters.toSorted((a, b) => b.peak - a.peak);
  const anchors = [...new Set([...voters.slice(0, ANCHORS), ...strongest.slice(0, ANCHORS)])];
  const explained = (by: EventOrigin, isOfWave: typeof matchesPredictedArrival): number =>
    anchors.filter((anchor) => (anchor.isEmergent ? isWithinWave : isOfWave)(rule, capLocationError(by), anchor))
      .length;
  if (before === undefined) return explained(origin, isWithinWave) >= anchors.length / 2;
  const decisive = voters.slice(0, ANCHORS).filter((voter) => strongest.indexOf(voter) < ANCHORS);
  const fits = (by: EventOrigin) => (voter: Trigger) => isWithinWave(rule, capLocationError(by), voter);
  if (!decisive.filter(fits(before)).every(fits(origin))) return false;
  if (origin.errorM > MAX_ERROR_GROWTH.factor * before.errorM + MAX_ERROR_GROWTH.plusM) return false;
  return explained(origin, matchesPredictedArrival) >= explained(before, matchesPredictedArrival);
}
