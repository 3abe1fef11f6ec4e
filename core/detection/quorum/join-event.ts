import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { eventsExplaining, isPassing, isPhaseOf, isTooStrongFor, mayTriggerAt } from './earthquake/wavefield.ts';
import { publishChange } from './publish-event.ts';
import { withoutNewest } from './quarantine.ts';
import { centreOf, delaysS, toleranceS, type QuorumEvent, type QuorumTransition } from './quorum-event.ts';
import type { Association, QuorumState } from './quorum-state.ts';
import { relocate } from './relocate.ts';
import { inOrder, type Network, type Trigger } from './trigger.ts';
import { windowS } from './window.ts';

/** What the ground does for so long behind the slow wave belongs to it, also where nothing was felt before, in seconds. */
const CODA_S = 15;
/** An earthquake whose size is measured explains triggers beyond the distance within which they could have raised it. */
const EARTHQUAKE_REACH_M = 1_000_000;
/** Each merge costs as much as the members are many. Beyond this many, it waits for a batch or for the next second. */
export const MANY_MEMBERS = 100;
const BATCH_SHARE = 0.2;

/** A trigger that is known has become stronger. */
export function strengthen(rule: QuorumRule, before: QuorumState, trigger: Trigger, network: Network): Association {
  const { device, peak } = trigger;
  const grow = (triggers: readonly Trigger[]): readonly Trigger[] => {
    const newest = triggers.findLast((known) => known.device === device);
    if (newest === undefined || newest.peak >= peak) return triggers;
    return triggers.map((known) => (known === newest ? { ...known, peak } : known));
  };
  const transitions: QuorumTransition[] = [];
  const events = before.events.map((event) => {
    const members = grow(event.members);
    if (members === event.members || (event.measurements && isTooStrongFor(rule, event, trigger))) return event;
    const isEarly =
      !isEarthquakeRule(rule) || members.slice(0, MANY_MEMBERS).some((member) => member.device === device);
    return isEarly ? publishChange(rule, { ...event, members }, network, transitions) : { ...event, members };
  });
  return { state: { ...before, open: grow(before.open), events }, transitions };
}

/**
 * Open triggers that an event's wave explains become part of it. What shakes on behind the wave keeps the event going, and may
 * be stronger. Behind an earthquake it also stays open, because it may be the next one. Undefined when there are none.
 */
export function join(rule: QuorumRule, before: QuorumState, network: Network): Association | undefined {
  const joining = new Map<QuorumEvent, Trigger[]>();
  const isEarthquake = isEarthquakeRule(rule);
  const latest = before.events.at(-1)?.subject;
  const open = before.open.flatMap((trigger) => {
    if (latest === undefined || trigger.codaOf === latest) return [trigger];
    const event = bestEvent(
      rule,
      isEarthquake ? eventsExplaining(rule, before.events, trigger.status) : before.events,
      trigger,
    );
    if (event === undefined) return [trigger];
    const isCoda = isEarthquake && !(isPhaseOf(rule, event, trigger) && mayTriggerAt(rule, event, trigger));
    if (isCoda && (trigger.isInCoda === true || trigger.codaOf !== undefined)) return [trigger];
    joining.set(event, [...(joining.get(event) ?? []), trigger]);
    return isCoda ? [{ ...trigger, codaOf: latest }] : [];
  });
  if (joining.size === 0) return undefined;
  const transitions: QuorumTransition[] = [];
  const events = before.events.map((event) => {
    const joined = joining.get(event);
    if (joined === undefined) return event;
    const pendingMembers = [...(event.pendingMembers ?? []), ...joined];
    const isBatchFull =
      !isEarthquake ||
      event.members.length < MANY_MEMBERS ||
      pendingMembers.length >= event.members.length * BATCH_SHARE;
    return isBatchFull
      ? mergePending(rule, { ...event, pendingMembers }, network, transitions)
      : { ...event, pendingMembers };
  });
  const explained = [...joining.values()].flat().filter(({ codaOf }) => codaOf === undefined);
  const falseTriggers = withoutNewest(before.falseTriggers, new Set(explained.map(({ device }) => device)));
  return { state: { ...before, open, events, falseTriggers }, transitions };
}

/** Appends an update to `transitions` if the new members are news. */
export function mergePending(
  rule: QuorumRule,
  { pendingMembers = [], ...event }: QuorumEvent,
  network: Network,
  transitions: QuorumTransition[],
): QuorumEvent {
  return publishChange(rule, withMembers(rule, event, pendingMembers, network), network, transitions);
}

function bestEvent(rule: QuorumRule, events: readonly QuorumEvent[], trigger: Trigger): QuorumEvent | undefined {
  let best: { readonly event: QuorumEvent; readonly offS: number } | undefined;
  for (const event of events) {
    const offS = offFrom(rule, event, trigger);
    if (offS !== undefined && (best === undefined || offS < best.offS)) best = { event, offS };
  }
  return best?.event;
}

/** Seconds by which the trigger is off its time. Undefined when the event does not explain it, as what shakes before the wave. */
function offFrom(rule: QuorumRule, event: QuorumEvent, trigger: Trigger): number | undefined {
  const { members, origin } = event;
  const isEarthquake = isEarthquakeRule(rule);
  const awayM = distanceM(centreOf(event), trigger.position);
  if (awayM > Math.max(rule.within_m, event.measurements ? EARTHQUAKE_REACH_M : 0)) return undefined;
  if (isEarthquake && isTooStrongFor(rule, event, trigger)) return undefined;
  const isMember = members.some(({ device }) => device === trigger.device);
  if (origin === undefined) {
    const lastUs = Math.max(...members.map(({ onsetUs }) => onsetUs));
    const offS = Math.abs(trigger.onsetUs - lastUs) / 1e6;
    if (isEarthquake) return isPassing(rule, event, trigger.position, trigger.onsetUs) ? offS : undefined;
    return offS <= (isMember ? rule.clear_after_s : windowS(rule, 0)) ? offS : undefined;
  }
  const { fastS, slowS } = delaysS(rule, origin, trigger);
  const shakesForS = isMember ? rule.clear_after_s : Math.min(CODA_S, rule.clear_after_s);
  const isExplained =
    (fastS >= -toleranceS(rule, origin) && slowS <= shakesForS) ||
    (isEarthquake && isPassing(rule, event, trigger.position, trigger.onsetUs));
  return isExplained ? Math.min(Math.abs(fastS), Math.abs(slowS)) : undefined;
}

function withMembers(rule: QuorumRule, before: QuorumEvent, joined: readonly Trigger[], network: Network): QuorumEvent {
  const byDevice = new Map(before.members.map((member) => [member.device, member]));
  for (const trigger of inOrder(joined)) {
    const known = byDevice.get(trigger.device);
    // A timed onset replaces the start of strong motion.
    const isEarlier =
      known === undefined || (before.strongMotionStatus !== undefined && trigger.onsetUs < known.onsetUs);
    const peak = Math.max(trigger.peak, known?.peak ?? 0);
    byDevice.set(trigger.device, { ...(isEarlier ? trigger : known), peak });
  }
  const all = [...byDevice.values()];
  // Without a wave the first member is the centre, and stays it.
  const fixed = rule.wave === undefined ? 1 : 0;
  const members = [...all.slice(0, fixed), ...inOrder(all.slice(fixed))];
  const shookUs = Math.max(before.shookUs, ...joined.map(({ onsetUs }) => onsetUs));
  return relocate(rule, { ...before, shookUs, members }, network);
}
