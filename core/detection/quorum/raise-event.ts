/** Decides whether the newest trigger completes a quorum for a new event. */
import { leastSeriousStatus, type CapStatus } from '../../alerts/alert.ts';
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { isDense, quorumAround, votesAgainstNoise } from './adapt.ts';
import { onsetsOfOneSource } from './earthquake/onsets-in-coda.ts';
import { isSameRupture, isTeleseism } from './earthquake/plausible.ts';
import { eventsExplaining, isMaskedBy, isPassing, isSinceFirstWave, mayTriggerAt } from './earthquake/wavefield.ts';
import { findGroup, isCompatible, nearest, type Group } from './find-group.ts';
import { publishRaised } from './publish-event.ts';
import { heardBy, isOnTime, locate, statusOf, withBoundedError, type QuorumEvent } from './quorum-event.ts';
import type { Association, QuorumState } from './quorum-state.ts';
import { inOrder, votersAmong, type Network, type Trigger } from './trigger.ts';

/** A new trigger is seen together with the nearest ones: as many as are needed, and so many more. */
const MORE_AROUND = 20;
/** A wave is not taken for another one when one origin explains this part of the votes of both. */
const SAME_WAVE = 0.8;
/** Of the votes that it takes, where another event is going on. */
const SECOND_NEEDS = 1.5;
/** Public warning systems start here. Smaller aftershocks add nothing to the alert that is active. */
const MIN_AFTERSHOCK_MAGNITUDE = 4.5;

interface Quorum extends Group {
  /** The number of votes that was required. */
  readonly required: number;
  /** Earlier triggers that would become the centre of the alert if they stayed open. */
  readonly passedOver?: readonly Trigger[];
}

/** Undefined when the newest trigger and what is open make no quorum. */
export function raise(
  rule: QuorumRule,
  before: QuorumState,
  newest: Trigger,
  network: Network,
  nowUs: number,
): Association | undefined {
  const isEarthquake = isEarthquakeRule(rule);
  const isMasked = (trigger: Trigger): boolean =>
    isEarthquake &&
    eventsExplaining(rule, before.events, trigger.status).some((event) => isMaskedBy(rule, event, trigger));
  if (isMasked(newest)) return undefined;
  const candidates = before.open.filter((trigger) => isCompatible(rule, trigger, newest) && !isMasked(trigger));
  if (candidates.length < rule.k) return undefined;
  const local = quorumAround(rule, newest.position, network);
  const explaining = (status: CapStatus) =>
    isEarthquake ? eventsExplaining(rule, before.events, status) : before.events;
  const around = explaining(newest.status);
  const passed = around.filter(
    (event) => isEarthquake && isSinceFirstWave(rule, event, newest.position, newest.onsetUs),
  );
  const isInCoda = passed.some((event) => isDisturbedBy(rule, event, newest));
  // A coda deafens stations, so their silence gets no extra weight in a dense network.
  const found = isInCoda
    ? quorumInCoda({ ...local, fraction: rule.fraction }, candidates, newest, network)
    : quorum(local, { ...before, events: around }, candidates, newest, network);
  if (found === undefined) return undefined;
  const { origin, fraction, required, passedOver = [] } = found;
  const members = found.members.filter((one, at, all) => all.findIndex(({ device }) => device === one.device) === at);
  const voters = votersAmong(members);
  const [first] = members;
  if (first === undefined) return undefined;
  const status = statusOf(rule, { subject: first.id, members });
  if (isPartOfKnown(local, explaining(status), voters, network)) return undefined;
  if (isEarthquake && origin !== undefined && isSameRupture(explaining(status), origin)) return undefined;
  if (isEarthquake && isTeleseism(voters, network) && isDense(rule, newest.position, network)) return undefined;
  const event = {
    subject: first.id,
    members,
    origin,
    locatedFrom: voters.length,
    raisedUs: nowUs,
    shookUs: Math.max(...members.map(({ onsetUs }) => onsetUs)),
    ...(required !== rule.k && { required }),
  };
  // An Actual vote in an exercise stays open for an Actual alert.
  const isSpent = (trigger: Trigger): boolean =>
    found.members.includes(trigger) &&
    (!isEarthquake ||
      leastSeriousStatus(rule.status, trigger.status, status) === leastSeriousStatus(rule.status, trigger.status));
  const open = before.open.filter((trigger) => !isSpent(trigger) && !passedOver.includes(trigger));
  const raised = publishRaised(rule, { ...before, open }, event, network, fraction);
  const magnitude = raised.state.events.at(-1)?.shaking?.magnitude ?? Infinity;
  const isAftershock = passed.some((known) => mayTriggerAt(rule, known, newest));
  return isAftershock && magnitude < MIN_AFTERSHOCK_MAGNITUDE ? undefined : raised;
}

function quorum(
  rule: QuorumRule,
  { open, events }: QuorumState,
  candidates: readonly Trigger[],
  newest: Trigger,
  network: Network,
): Quorum | undefined {
  // Two at once are rarer than one, and what does not fit the first is often no second.
  // Where amplitudes are measured, they tell the two apart instead.
  const isAround = ({ told, measurements }: QuorumEvent): boolean =>
    measurements === undefined && distanceM(told.position, newest.position) <= 2 * rule.within_m;
  const needed = events.some(isAround) ? Math.ceil(rule.k * SECOND_NEEDS) : rule.k;
  const around = inOrder(nearest(candidates, newest, needed + MORE_AROUND));
  const group = findGroup(rule, around, newest, needed, network);
  const [first] = group?.members ?? [];
  if (group === undefined || first === undefined) return undefined;
  const voters = votersAmong(group.members);
  const required = votesAgainstNoise(rule, voters, open, network);
  const earlier = group.origin === undefined ? around.slice(0, around.indexOf(first)) : [];
  const passedOver = earlier.filter(({ position }) => distanceM(position, first.position) <= rule.within_m);
  return voters.length < required ? undefined : { ...group, required, passedOver };
}

/** Needs k + 1 stations and 1.5 k onsets; the P and the S wave of one station are two onsets. */
function quorumInCoda(
  rule: QuorumRule,
  candidates: readonly Trigger[],
  newest: Trigger,
  network: Network,
): Quorum | undefined {
  const required = rule.k + 1;
  const onsets = onsetsOfOneSource(rule, inOrder(nearest(candidates, newest, required + MORE_AROUND)), newest);
  const group = onsets.length < rule.k * SECOND_NEEDS ? undefined : findGroup(rule, onsets, newest, required, network);
  return group && { ...group, required };
}

/** Whether the station is in the waves or the coda of an earthquake that has reached it. */
function isDisturbedBy(rule: QuorumRule, event: QuorumEvent, trigger: Trigger): boolean {
  if (trigger.isInCoda === true) return true;
  return (
    mayTriggerAt(rule, event, trigger) &&
    (event.shaking === undefined || isPassing(rule, event, trigger.position, trigger.onsetUs))
  );
}

/** Whether one origin explains an event and these votes: then they are stragglers of it. */
function isPartOfKnown(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  voters: readonly Trigger[],
  network: Network,
): boolean {
  return events.some((event) => {
    // A device that triggers again is part of it by its later onset or not at all.
    const known = votersAmong(event.members).filter(
      (member) =>
        voters.every(({ device }) => device !== member.device) &&
        voters.some((voter) => distanceM(member.position, voter.position) <= 2 * rule.within_m),
    );
    if (known.length === 0) return false;
    const origin = locate(rule, votersAmong(inOrder([...known, ...voters])), network);
    // Without a wave nothing but the distance tells one event from another.
    if (origin === undefined) {
      return voters.some(({ position }) => distanceM(event.told.position, position) <= rule.within_m);
    }
    const explains = (some: readonly Trigger[]): boolean =>
      some.filter((trigger) => isOnTime(rule, withBoundedError(origin), trigger)).length >= SAME_WAVE * some.length;
    return (
      explains(known) && explains(voters) && heardBy(rule, [...known, ...voters], origin, network) >= rule.fraction
    );
  });
}
