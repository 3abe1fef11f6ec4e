import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import { ruptureDurationS } from '../../seismology/magnitude.ts';
import { isInForce } from '../in-force.ts';
import type { QuorumRule } from '../rule.ts';
import { ADAPT_WITHIN_M, effectiveQuorum } from './adapt.ts';
import { isMaskedBy, isPassing, isSinceFirstWave, magnitudeOf } from './earthquake/wavefield.ts';
import { onsetsOfOneSource } from './earthquake/onsets-in-coda.ts';
import type { Origin } from './origin.ts';
import { publishRaised } from './publish-event.ts';
import { delaysS, heardBy, isOnTime, locate, toleranceS, type QuorumEvent } from './quorum-event.ts';
import type { Association, QuorumState } from './quorum-state.ts';
import { inOrder, votersAmong, type Network, type Trigger } from './trigger.ts';
import { windowS } from './window.ts';

/** A new trigger is seen together with the nearest ones: as many as are needed, and so many more. */
const MORE_AROUND = 20;
/** A wave is not taken for another one when one origin explains this part of the votes of both. */
const SAME_WAVE = 0.8;
/** Of the votes that it takes, where another event is going on. */
const SECOND_NEEDS = 1.5;

/** Origins this near in time and place are one rupture, beyond the duration that its magnitude gives. */
const SAME_RUPTURE_S = 3;
const SAME_RUPTURE_M = 50_000;

/** Undefined when the newest trigger and what is open make no quorum. */
export function raise(
  given: QuorumRule,
  before: QuorumState,
  newest: Trigger,
  network: Network,
  nowUs: number,
): Association | undefined {
  const isUnexplained = (trigger: Trigger): boolean =>
    !isEarthquakeRule(given) || !before.events.some((event) => isMaskedBy(given, event, trigger));
  const compatible = before.open.filter((trigger) => isCompatible(given, trigger, newest) && isUnexplained(trigger));
  if (compatible.length < given.k || !compatible.includes(newest)) return undefined;
  const rule = effectiveQuorum(given, newest.position, network.listeners(newest.position, ADAPT_WITHIN_M));
  const isInCoda = isEarthquakeRule(rule) && isDisturbed(rule, before.events, newest);
  const needed = isInCoda ? rule.k + 1 : votesNeeded(rule, before.events, newest);
  const near = inOrder(nearest(compatible, newest, needed + MORE_AROUND));
  const around = isInCoda ? onsetsOfOneSource(rule, near, newest) : near;
  if (isInCoda && around.length < Math.ceil(rule.k * SECOND_NEEDS)) return undefined;
  const groups = rule.wave === undefined ? nearFirst(rule, around, needed) : ofOneWave(rule, around, needed, network);
  // A coda deafens stations, so their silence gets no extra weight in a dense network.
  const found = firstHeard(isInCoda ? { ...rule, fraction: given.fraction } : rule, groups, newest, network);
  if (found === undefined) return undefined;
  const { origin, fraction } = found;
  const members = found.members.filter((member, at, all) => all.findIndex((m) => m.device === member.device) === at);
  const voters = votersAmong(members);
  if (isSameRupture(rule, before.events, origin) || isPartOfKnown(rule, before.events, voters, network))
    return undefined;
  const [first] = members;
  if (first === undefined) return undefined;
  // Left open, an earlier trigger that was passed over would join, and become the centre of the alert.
  const passedOver = (origin === undefined ? around.slice(0, around.indexOf(first)) : []).filter(
    ({ position }) => distanceM(position, first.position) <= rule.within_m,
  );
  const event = {
    subject: first.id,
    members,
    origin,
    locatedFrom: voters.length,
    raisedUs: nowUs,
    shookUs: Math.max(...members.map(({ onsetUs }) => onsetUs)),
    ...(rule.k !== given.k && { required: rule.k }),
  };
  const open = before.open.filter((trigger) => !found.members.includes(trigger) && !passedOver.includes(trigger));
  return publishRaised(given, { ...before, open }, event, network, fraction);
}

/** Two at once are rarer than one, and what does not fit the first is often no second. */
function votesNeeded(rule: QuorumRule, events: readonly QuorumEvent[], newest: Trigger): number {
  const isAround = ({ told }: QuorumEvent): boolean => distanceM(told.position, newest.position) <= 2 * rule.within_m;
  return !isEarthquakeRule(rule) && events.some(isAround) ? Math.ceil(rule.k * SECOND_NEEDS) : rule.k;
}

/** Whether the station is in the waves or the coda of an active earthquake. */
function isDisturbed(
  rule: QuorumRule,
  events: readonly QuorumEvent[],
  { position, onsetUs, isInCoda }: Trigger,
): boolean {
  return events.some(
    (event) =>
      isSinceFirstWave(rule, event, position, onsetUs) &&
      (isInCoda === true || event.shaking === undefined || isPassing(rule, event, position, onsetUs)),
  );
}

/** A large rupture sends out stronger waves for many seconds, which make stations trigger again. */
function isSameRupture(rule: QuorumRule, events: readonly QuorumEvent[], origin: Origin | undefined): boolean {
  if (origin === undefined || !isEarthquakeRule(rule)) return false;
  return events.some(
    (event) =>
      event.origin !== undefined &&
      Math.abs(origin.timeUs - event.origin.timeUs) / 1e6 <= SAME_RUPTURE_S + ruptureDurationS(magnitudeOf(event)) &&
      distanceM(origin.position, event.origin.position) <= SAME_RUPTURE_M,
  );
}

/** So many, and those of so many votes: a crowd at one site hides nobody behind it. */
function nearest(triggers: readonly Trigger[], to: Trigger, most: number): readonly Trigger[] {
  const byDistance = triggers.map((trigger) => ({ trigger, apartM: distanceM(trigger.position, to.position) }));
  const sorted = byDistance.sort((a, b) => a.apartM - b.apartM).map(({ trigger }) => trigger);
  return [...new Set([...sorted.slice(0, most), ...votersAmong(sorted).slice(0, most)])];
}

function isCompatible(rule: QuorumRule, a: Trigger, b: Trigger): boolean {
  const apartM = distanceM(a.position, b.position);
  return apartM <= 2 * rule.within_m && Math.abs(a.onsetUs - b.onsetUs) / 1e6 <= windowS(rule, apartM);
}

interface Explained {
  readonly members: readonly Trigger[];
  readonly origin: Origin | undefined;
}

/** The first group with the newest trigger that began while the rule was in force, and that enough of the devices around have noticed. */
function firstHeard(
  rule: QuorumRule,
  groups: Iterable<Explained>,
  newest: Trigger,
  network: Network,
): (Explained & { readonly fraction: number }) | undefined {
  for (const { members, origin } of groups) {
    const [first = newest] = members;
    if (!members.includes(newest) || !isInForce(rule, undefined, first.onsetUs)) continue;
    const fraction = heardBy(rule, votersAmong(members), origin, network);
    if (fraction >= rule.fraction) return { members, origin, fraction };
  }
  return undefined;
}

/** Each trigger with the later ones around it, where they are enough votes: an earlier one may have nothing to do with them. */
function* nearFirst(rule: QuorumRule, triggers: readonly Trigger[], needed: number): Iterable<Explained> {
  for (const [index, first] of triggers.entries()) {
    if (triggers.length - index < needed) return;
    const members = triggers
      .slice(index)
      .filter(({ position }) => distanceM(position, first.position) <= rule.within_m);
    if (votersAmong(members).length >= needed) yield { members, origin: undefined };
  }
}

/** The part of the triggers that began in one place and at one time, if it has as many votes as are needed. */
function ofOneWave(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  needed: number,
  network: Network,
): Iterable<Explained> {
  let members = triggers;
  for (;;) {
    const voters = votersAmong(members);
    if (voters.length < needed) return [];
    const origin = locate(rule, voters, network);
    if (origin === undefined) return [];
    const offS = (trigger: Trigger): number => {
      const { fastS, slowS } = delaysS(rule, origin, trigger);
      const isNear = distanceM(origin.position, trigger.position) <= rule.within_m;
      return isNear ? Math.min(Math.abs(fastS), Math.abs(slowS)) : Infinity;
    };
    const worst = members.reduce((most, trigger) => (offS(trigger) > offS(most) ? trigger : most));
    if (offS(worst) <= toleranceS(rule)) return [{ members, origin }];
    members = members.filter((trigger) => trigger !== worst);
  }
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
      some.filter((trigger) => isOnTime(rule, origin, trigger)).length >= SAME_WAVE * some.length;
    return explains(known) && explains(voters);
  });
}
