/**
 * Turns triggers of single devices into alerts that at least k of them agree on.
 *
 *                     fits an event                   joins it: updated when that changes much
 *   trigger ──┬──────────────────────────────────▶ ┌────────┐  quiet for clear_after_s: cleared
 *             │                                    │ event  │─────────────────────────────────▶
 *             └──▶ open ── k of them fit ─────────▶└────────┘  the others did not hear it: cancelled
 *                  one another: raised
 *
 * Open triggers fit when each is within the window of the newest and, where there is a wave, when one origin explains them all.
 * Time is that of the devices; only what is kept and for how long goes by the platform's clock.
 */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { quorumAround } from './adapt.ts';
import { expectsAftershocks, withAftershocksOf } from './earthquake/aftershock-areas.ts';
import { passedUs } from './earthquake/estimate.ts';
import { followMotion } from './earthquake/follow-motion.ts';
import { isConfirmedByMotion } from './earthquake/strong-motion-quorum.ts';
import { join, MANY_MEMBERS, mergePending, strengthen } from './join-event.ts';
import { forgetOld, isQuarantined, withTrigger, type FalseTriggers } from './quarantine.ts';
import { centreOf, describe, heardBy, type QuorumTransition } from './quorum-event.ts';
import type { Association, QuorumState } from './quorum-state.ts';
import { raise } from './raise-event.ts';
import { votersAmong, type Network, type Trigger, type TriggerNews } from './trigger.ts';
import { longestWindowS } from './window.ts';

/** More are not kept, the oldest go. Few of one owner, who has one vote: a flood of his pushes nobody out. */
const MOST_OPEN = 2000;
const MOST_OPEN_OF_OWNER = 8;
/** An alert is taken back when less than this part of the fraction that it takes has heard it. */
const CANCELLED_BELOW = 0.5;

/** Of one device: an earthquake's P and S wave, and what came before them. Other quorums keep the newest only. */
const MAX_OPEN_OF_STATION = 3;
const SAME_ARRIVAL_US = 1.5e6;

/**
 * What the news changes; the same news again changes nothing.
 *
 * @param network its `moving` already has the motion of this news
 */
export function associate(
  rule: QuorumRule,
  before: QuorumState,
  { kind, trigger, motion }: TriggerNews,
  network: Network,
  nowUs: number,
): Association {
  const station = motion && isEarthquakeRule(rule) ? network.moving?.get(trigger.device) : undefined;
  let result: Association = { state: before, transitions: [] };
  const apply = ({ state, transitions }: Association): void => {
    result = { state, transitions: [...result.transitions, ...transitions] };
  };
  if (kind === 'updated') {
    apply(strengthen(rule, result.state, trigger, network));
    // A trigger that a known earthquake explained at first may have outgrown it.
    const grown =
      station &&
      result.state.events.length > 0 &&
      result.state.open.findLast(({ device }) => device === trigger.device);
    if (grown)
      apply(
        raise(rule, result.state, grown, withoutQuarantined(rule, network, before.falseTriggers, nowUs), nowUs) ?? {
          state: result.state,
          transitions: [],
        },
      );
  }
  if (kind === 'raised') apply(takeVote(rule, result.state, { trigger, isPick: false }, network, nowUs));
  if (station === undefined || isQuarantined(rule.quarantine, result.state.falseTriggers, trigger.device, nowUs))
    return result;
  if (station.isPick) apply(takeVote(rule, result.state, station, network, nowUs));
  const healthy = withoutQuarantined(rule, network, result.state.falseTriggers, nowUs);
  apply(followMotion(rule, result.state, station, healthy, nowUs));
  return result;
}

/** Only the rule's own triggers count towards quarantine: the motion monitor's picks largely repeat them. */
function takeVote(
  rule: QuorumRule,
  before: QuorumState,
  { trigger, isPick }: { readonly trigger: Trigger; readonly isPick: boolean },
  network: Network,
  nowUs: number,
): Association {
  // Nothing is raised for the past, as after an hour without an associator.
  const isPast = nowUs - trigger.onsetUs > longestWindowS(rule) * 1e6;
  if (isPast || isKnown(before, trigger, 0)) return { state: before, transitions: [] };
  const isExcused = isPick || (isEarthquakeRule(rule) && expectsAftershocks(before, trigger.position));
  const falseTriggers = isExcused
    ? before.falseTriggers
    : withTrigger(rule.quarantine, before.falseTriggers, trigger.device, nowUs);
  if (isQuarantined(rule.quarantine, falseTriggers, trigger.device, nowUs)) {
    const open = before.open.filter(({ device }) => device !== trigger.device);
    return { state: { ...before, open, falseTriggers }, transitions: [] };
  }
  // The rule and the motion monitor may each pick the same arrival.
  if (network.moving?.has(trigger.device) === true && isKnown(before, trigger, SAME_ARRIVAL_US)) {
    return { state: { ...before, falseTriggers }, transitions: [] };
  }
  const healthy = withoutQuarantined(rule, network, falseTriggers, nowUs);
  const state = { ...before, open: withOpen(rule, before.open, trigger), falseTriggers };
  // The local tolerance tells a young event from a second one beside it. A large one does not need the costly look-up.
  const isYoung = state.events.some(({ members }) => members.length < MANY_MEMBERS);
  const { window_s: windowS } = isYoung ? quorumAround(rule, trigger.position, healthy) : rule;
  const joined = join({ ...rule, window_s: windowS }, state, healthy) ?? { state, transitions: [] };
  // Those that have joined may all be older ones.
  const newest = joined.state.open.findLast(
    ({ device, onsetUs }) => device === trigger.device && onsetUs === trigger.onsetUs,
  );
  const raised = newest && raise(rule, joined.state, newest, healthy, nowUs);
  return raised === undefined ? joined : { ...raised, transitions: [...joined.transitions, ...raised.transitions] };
}

function withOpen(rule: QuorumRule, open: readonly Trigger[], trigger: Trigger): readonly Trigger[] {
  const evictOldest = (triggers: readonly Trigger[], isAlike: (other: Trigger) => boolean, most: number) => {
    const alike = triggers.filter(isAlike);
    const surplus = new Set(alike.slice(0, Math.max(0, alike.length + 1 - most)));
    return triggers.filter((other) => !surplus.has(other));
  };
  const mostOfDevice = isEarthquakeRule(rule) ? MAX_OPEN_OF_STATION : 1;
  const others = evictOldest(open, ({ device }) => device === trigger.device, mostOfDevice);
  const isOfOwner = ({ owner }: Trigger): boolean => owner !== null && owner === trigger.owner;
  return [...evictOldest(others, isOfOwner, MOST_OPEN_OF_OWNER), trigger].slice(-MOST_OPEN);
}

/** What only time changes. */
export function advance(rule: QuorumRule, before: QuorumState, network: Network, nowUs: number): Association {
  let falseTriggers = forgetOld(rule.quarantine, before.falseTriggers, nowUs);
  const healthy = withoutQuarantined(rule, network, falseTriggers, nowUs);
  const transitions: QuorumTransition[] = [];
  const areas = before.aftershockAreas ?? [];
  let aftershockAreas = areas.some(({ untilUs }) => untilUs < nowUs)
    ? areas.filter(({ untilUs }) => untilUs >= nowUs)
    : areas;
  const merged = before.events.map((event) =>
    event.pendingMembers ? mergePending(rule, event, healthy, transitions) : event,
  );
  const events = merged.filter((event) => {
    const voters = votersAmong(event.members);
    const isOver =
      nowUs - Math.max(event.raisedUs, event.shookUs) >= rule.clear_after_s * 1e6 && nowUs >= passedUs(event);
    const fraction = heardBy(rule, voters, event.origin, healthy);
    if (!isOver && (fraction >= rule.fraction * CANCELLED_BELOW || isConfirmedByMotion(event))) return true;
    transitions.push(describe(rule, event, isOver ? 'cleared' : 'cancelled', fraction));
    if (isOver && event.shaking !== undefined) aftershockAreas = withAftershocksOf(aftershockAreas, event);
    if (
      !isOver &&
      !expectsAftershocks({ events: merged.filter((other) => other !== event), aftershockAreas }, centreOf(event))
    ) {
      // What convinced nobody else was false after all.
      for (const { device } of event.members) {
        falseTriggers = withTrigger(rule.quarantine, falseTriggers, device, nowUs);
      }
    }
    return false;
  });
  const keptUs = longestWindowS(rule) * 1e6;
  const open = before.open.filter(({ onsetUs }) => nowUs - onsetUs <= keptUs);
  const isSame =
    open.length === before.open.length &&
    transitions.length === 0 &&
    events.every((event, index) => event === before.events[index]) &&
    falseTriggers === before.falseTriggers &&
    aftershockAreas === areas;
  const state = { open, events, falseTriggers, ...(aftershockAreas.length > 0 && { aftershockAreas }) };
  return { state: isSame ? before : state, transitions };
}

function isKnown({ open, events }: QuorumState, { device, onsetUs }: Trigger, sameUs: number): boolean {
  const isIt = (known: Trigger): boolean => known.device === device && known.onsetUs >= onsetUs - sameUs;
  return (
    open.some(isIt) ||
    events.some(({ members, pendingMembers = [] }) => members.some(isIt) || pendingMembers.some(isIt))
  );
}

function withoutQuarantined(rule: QuorumRule, network: Network, known: FalseTriggers, nowUs: number): Network {
  return {
    moving: network.moving,
    isExcluded: (device) => isQuarantined(rule.quarantine, known, device, nowUs),
    *listeners(around, radiusM) {
      for (const listener of network.listeners(around, radiusM)) {
        if (!isQuarantined(rule.quarantine, known, listener.device, nowUs)) yield listener;
      }
    },
  };
}
