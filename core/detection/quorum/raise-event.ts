/** Decides whether the newest trigger completes a quorum for a new event. */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { adaptQuorumToOnlineStations } from './adapt.ts';
import { eventsForStatus, EXPLAINING_RATE, isSameRupture, knownRate } from './earthquake/explain.ts';
import { explainOtherwise, isHighFrequency } from './earthquake/other-causes.ts';
import { groupsByDistance, groupsBySource, type TriggerGroup } from './find-group.ts';
import { onsetOf } from './locate.ts';
import { startEvent } from './publish-event.ts';
import { withoutNewestFalseTrigger } from './quarantine.ts';
import { arrivalToleranceS, buildQuorumTransition, eventStatusOf, type QuorumEvent } from './quorum-event.ts';
import type { AssociationResult, QuorumState } from './quorum-state.ts';
import { sortedByOnset, independentVoters, type StationNetwork, type Trigger } from './trigger.ts';
import { coincidenceWindowS } from './window.ts';

/** A new trigger is grouped with its nearest candidates: the required number plus this many. */
const EXTRA_CANDIDATES = 20;
/** Factor on the required votes while another event is active nearby, unless amplitudes can tell the two apart. */
const SECOND_EVENT_FACTOR = 1.5;
/** Widens the coincidence window by the S-P time at 200 km: neighbours may trigger on different phases. */
const S_AFTER_P_S = 25;

/** Raises a new event if the newest trigger completes a quorum; otherwise returns undefined. */
export function raiseEventIfQuorumMet(
  rule: QuorumRule,
  before: QuorumState,
  newest: Trigger,
  network: StationNetwork,
  nowUs: number,
): AssociationResult | undefined {
  const isMeasured = isEarthquakeRule(rule) && network.moving?.has(newest.device) === true;
  const otherRateOf = isEarthquakeRule(rule)
    ? explainOtherwise(rule, before, newest, network)
    : (one: Trigger) => onsetOf(one).otherRate;
  const isFree = (trigger: Trigger): boolean =>
    !isEarthquakeRule(rule) || knownRate(rule, before.events, trigger, network) < EXPLAINING_RATE;
  if (before.open.length < rule.k || !isFree(newest)) return undefined;
  const candidates = before.open.filter((trigger) => {
    const apartM = distanceM(trigger.position, newest.position);
    const isFast = isMeasured && isHighFrequency(newest, network) && isHighFrequency(trigger, network);
    const windowS = isFast
      ? arrivalToleranceS(rule) + apartM / (rule.wave?.fast_m_s ?? Infinity)
      : coincidenceWindowS(rule, apartM) + (isMeasured ? S_AFTER_P_S : 0);
    return (
      apartM <= 2 * rule.within_m && Math.abs(trigger.onsetUs - newest.onsetUs) / 1e6 <= windowS && isFree(trigger)
    );
  });
  if (independentVoters(candidates).length < rule.k) return undefined;
  const adapted = adaptQuorumToOnlineStations(rule, newest.position, network);
  // The odds already weigh silence. Only high-frequency triggers, correlated in a storm, need the stricter fraction.
  const local = isMeasured && !isHighFrequency(newest, network) ? { ...adapted, fraction: rule.fraction } : adapted;
  const isAround = ({ told, measurements }: QuorumEvent): boolean =>
    measurements === undefined && distanceM(told.position, newest.position) <= 2 * rule.within_m;
  const explaining = (status: Trigger['status']) =>
    isEarthquakeRule(rule) ? eventsForStatus(rule, before.events, status) : before.events;
  const needed = explaining(newest.status).some(isAround) ? Math.ceil(local.k * SECOND_EVENT_FACTOR) : local.k;
  const around = sortedByOnset(nearestTriggers(candidates, newest, needed + EXTRA_CANDIDATES));
  if (isMeasured && isScattered(local, around, newest, needed, network)) return undefined;
  const groups =
    rule.wave === undefined
      ? groupsByDistance(local, around, network)
      : groupsBySource(local, around, newest, network, otherRateOf, before.events);
  const group = firstSufficient(local, groups, newest, needed);
  const members =
    group?.members.filter((one, at, all) => all.findIndex(({ device }) => device === one.device) === at) ?? [];
  const [first] = members;
  if (group === undefined || first === undefined) return undefined;
  const { origin, posterior } = group;
  const isKnown = (event: QuorumEvent): boolean =>
    origin === undefined
      ? members.some(({ position }) => distanceM(event.told.position, position) <= rule.within_m)
      : isEarthquakeRule(rule) && isSameRupture(rule, event, origin);
  if (explaining(eventStatusOf(rule, { subject: first.id, members })).some(isKnown)) return undefined;
  const shookUs = Math.max(...members.map(({ onsetUs }) => onsetUs));
  // A trigger that has joined an earthquake may already be its subject.
  const subject = first.codaOf === undefined ? first.id : `${first.id}-${Math.round(nowUs / 1000)}`;
  const found = {
    subject,
    members,
    origin,
    posterior,
    locatedFrom: independentVoters(members).length,
    raisedUs: nowUs,
    shookUs,
  };
  const event = startEvent(
    rule,
    { ...found, ...(local.k !== rule.k && { required: local.k }) },
    before.events,
    network,
  );
  // Earlier triggers would become the centre of an alert without an origin if they stayed open.
  const passedOver =
    origin === undefined
      ? around
          .slice(0, around.indexOf(first))
          .filter(({ position }) => distanceM(position, first.position) <= rule.within_m)
      : [];
  // Measured votes are consumed later, on joining. An Actual vote used in an exercise stays open for an Actual alert.
  const isSpent = (trigger: Trigger): boolean =>
    group.members.includes(trigger) &&
    network.moving?.has(trigger.device) !== true &&
    (!isEarthquakeRule(rule) || eventsForStatus(rule, [event], trigger.status).length > 0);
  const open = before.open.filter((trigger) => !isSpent(trigger) && !passedOver.includes(trigger));
  const marked = open.map((one) => (group.members.includes(one) ? { ...one, codaOf: event.subject } : one));
  return addEvent(rule, { ...before, open: marked }, event, group.fraction);
}

export function addEvent(
  rule: QuorumRule,
  before: QuorumState,
  event: QuorumEvent,
  fraction: number,
): AssociationResult {
  const voters = new Set(event.members.map(({ device }) => device));
  const falseTriggers = withoutNewestFalseTrigger(before.falseTriggers, voters);
  return {
    state: { ...before, events: [...before.events, event], falseTriggers },
    transitions: [buildQuorumTransition(rule, event, 'raised', fraction)],
  };
}

/** Saves the search for a source when the triggers are so few among their neighbours that no group can reach `fraction`. */
function isScattered(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  { position }: Trigger,
  needed: number,
  network: StationNetwork,
): boolean {
  const radiusM =
    triggers.map((one) => distanceM(one.position, position)).sort((a, b) => a - b)[needed - 1] ?? Infinity;
  // Every group lies within a circle of half this radius or more, which has a quarter of the area, or an eighth at a coast.
  return independentVoters([...network.onlineStations(position, radiusM)]).length * rule.fraction > 8 * needed;
}

/** The first group that has the newest trigger and enough votes, began while the rule was active, and reaches its `fraction`. */
function firstSufficient(
  rule: QuorumRule,
  groups: Iterable<TriggerGroup>,
  newest: Trigger,
  needed: number,
): TriggerGroup | undefined {
  for (const group of groups) {
    const { members, fraction } = group;
    const isEnough =
      members.includes(newest) && independentVoters(members).length >= needed && fraction >= rule.fraction;
    if (isEnough && isRuleScheduledAndUnmuted(rule, undefined, members[0]?.onsetUs ?? 0)) return group;
  }
  return undefined;
}

/** The `count` nearest triggers plus the `count` nearest independent ones, so that many devices at one site cannot hide other sites. */
function nearestTriggers(triggers: readonly Trigger[], to: Trigger, count: number): readonly Trigger[] {
  const byDistance = triggers.map((trigger) => ({ trigger, apartM: distanceM(trigger.position, to.position) }));
  const sorted = byDistance.sort((a, b) => a.apartM - b.apartM).map(({ trigger }) => trigger);
  return [...new Set([...sorted.slice(0, count), ...independentVoters(sorted).slice(0, count)])];
}
