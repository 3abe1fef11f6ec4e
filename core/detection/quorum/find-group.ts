/** Finds a group of open triggers that is consistent with the newest one. */
import { distanceM } from '../../geo/position.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import type { QuorumRule } from '../rules/rule.ts';
import type { EventOrigin } from './origin.ts';
import { phaseResidualsS, triggeredFraction, locateOrigin, arrivalToleranceS } from './quorum-event.ts';
import { independentVoters, type StationNetwork, type Trigger } from './trigger.ts';
import { coincidenceWindowS } from './window.ts';

/** The tolerance grows by 10 % for every 20 km of origin error, up to 25 %. */
const SLACK_PER_M = 200_000;
const MAX_SLACK = 0.25;

/** @param triggers sorted by onset */
export function findTriggerGroup(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  newest: Trigger,
  needed: number,
  network: StationNetwork,
): TriggerGroup | undefined {
  const groups =
    rule.wave === undefined
      ? groupsByDistance(rule, triggers, needed)
      : groupsByOrigin(rule, triggers, needed, network);
  return firstSufficientGroup(rule, groups, newest, network);
}

/**
 * The `count` nearest triggers plus the `count` nearest independent ones, so that many devices at one site cannot hide
 * other sites.
 */
export function nearestTriggers(triggers: readonly Trigger[], to: Trigger, count: number): readonly Trigger[] {
  const byDistance = triggers.map((trigger) => ({ trigger, apartM: distanceM(trigger.position, to.position) }));
  const sorted = byDistance.sort((a, b) => a.apartM - b.apartM).map(({ trigger }) => trigger);
  return [...new Set([...sorted.slice(0, count), ...independentVoters(sorted).slice(0, count)])];
}

export function areTriggersCompatible(rule: QuorumRule, a: Trigger, b: Trigger): boolean {
  const apartM = distanceM(a.position, b.position);
  return apartM <= 2 * rule.within_m && Math.abs(a.onsetUs - b.onsetUs) / 1e6 <= coincidenceWindowS(rule, apartM);
}

interface LocatedTriggers {
  readonly members: readonly Trigger[];
  readonly origin: EventOrigin | undefined;
}

export interface TriggerGroup extends LocatedTriggers {
  readonly fraction: number;
}

/**
 * The first group that contains the newest trigger, began while the rule was active, and reaches the rule's `fraction`.
 */
function firstSufficientGroup(
  rule: QuorumRule,
  groups: Iterable<LocatedTriggers>,
  newest: Trigger,
  network: StationNetwork,
): TriggerGroup | undefined {
  for (const { members, origin } of groups) {
    const [first = newest] = members;
    if (!members.includes(newest) || !isRuleScheduledAndUnmuted(rule, undefined, first.onsetUs)) continue;
    const fraction = triggeredFraction(rule, independentVoters(members), origin, network);
    if (fraction >= rule.fraction) return { members, origin, fraction };
  }
  return undefined;
}

/**
 * For rules without a wave: yields each trigger with the later ones near it, if they are enough votes. Earlier triggers
 * may be unrelated.
 */
function* groupsByDistance(rule: QuorumRule, triggers: readonly Trigger[], needed: number): Iterable<LocatedTriggers> {
  for (const [index, first] of triggers.entries()) {
    if (triggers.length - index < needed) return;
    const members = triggers
      .slice(index)
      .filter(({ position }) => distanceM(position, first.position) <= rule.within_m);
    if (independentVoters(members).length >= needed) yield { members, origin: undefined };
  }
}

/**
 * Drops the worst-fitting trigger until one origin explains the rest. Returns that group if it still has enough votes.
 */
function groupsByOrigin(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  needed: number,
  network: StationNetwork,
): Iterable<LocatedTriggers> {
  let members = triggers;
  for (;;) {
    const voters = independentVoters(members);
    if (voters.length < needed) return [];
    const origin = locateOrigin(rule, voters, network);
    if (origin === undefined) return [];
    const residualS = (trigger: Trigger): number => {
      const { fastS, slowS } = phaseResidualsS(rule, origin, trigger);
      const isNear = distanceM(origin.position, trigger.position) <= rule.within_m;
      return isNear ? Math.min(Math.abs(fastS), Math.abs(slowS)) : Infinity;
    };
    const worst = members.reduce((a, b) => (residualS(b) > residualS(a) ? b : a));
    // The mean of a broad, curved posterior fits less well than the points that it averages.
    const slack = 1 + Math.min(MAX_SLACK, origin.errorM / SLACK_PER_M);
    if (residualS(worst) <= slack * arrivalToleranceS(rule)) return [{ members, origin }];
    members = members.filter((trigger) => trigger !== worst);
  }
}
