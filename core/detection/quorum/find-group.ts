/** Finds, among open triggers, a group that belongs together with the newest one. */
import { distanceM } from '../../geo/position.ts';
import { isInForce } from '../rules/active-hours.ts';
import type { QuorumRule } from '../rules/rule.ts';
import type { Origin } from './origin.ts';
import { delaysS, heardBy, locate, toleranceS } from './quorum-event.ts';
import { votersAmong, type Network, type Trigger } from './trigger.ts';
import { windowS } from './window.ts';

/** The tolerance grows by a tenth for each 20 km of the origin's error, up to a quarter. */
const SLACK_PER_M = 200_000;
const MAX_SLACK = 0.25;

/** @param triggers by onset */
export function findGroup(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  newest: Trigger,
  needed: number,
  network: Network,
): Group | undefined {
  const groups =
    rule.wave === undefined ? nearFirst(rule, triggers, needed) : ofOneWave(rule, triggers, needed, network);
  return firstHeard(rule, groups, newest, network);
}

/** So many, and those of so many votes: a crowd at one site hides nobody behind it. */
export function nearest(triggers: readonly Trigger[], to: Trigger, most: number): readonly Trigger[] {
  const byDistance = triggers.map((trigger) => ({ trigger, apartM: distanceM(trigger.position, to.position) }));
  const sorted = byDistance.sort((a, b) => a.apartM - b.apartM).map(({ trigger }) => trigger);
  return [...new Set([...sorted.slice(0, most), ...votersAmong(sorted).slice(0, most)])];
}

export function isCompatible(rule: QuorumRule, a: Trigger, b: Trigger): boolean {
  const apartM = distanceM(a.position, b.position);
  return apartM <= 2 * rule.within_m && Math.abs(a.onsetUs - b.onsetUs) / 1e6 <= windowS(rule, apartM);
}

interface Explained {
  readonly members: readonly Trigger[];
  readonly origin: Origin | undefined;
}

export interface Group extends Explained {
  readonly fraction: number;
}

/** The first group with the newest trigger that began while the rule was in force, and that enough of the devices around have noticed. */
function firstHeard(
  rule: QuorumRule,
  groups: Iterable<Explained>,
  newest: Trigger,
  network: Network,
): Group | undefined {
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
    // The mean of a broad, curved posterior fits less well than the points that it is the mean of.
    const slack = 1 + Math.min(MAX_SLACK, origin.errorM / SLACK_PER_M);
    if (offS(worst) <= slack * toleranceS(rule)) return [{ members, origin }];
    members = members.filter((trigger) => trigger !== worst);
  }
}
