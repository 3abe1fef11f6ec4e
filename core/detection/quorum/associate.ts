/**
 * Associates the triggers of single devices into events on which at least `k` of them agree.
 *
 *                     fits an event: joins it         updated when it has changed enough
 *   trigger ──┬──────────────────────────────────▶ ┌────────┐  no trigger for clear_after_s: cleared
 *             │                                    │ event  │─────────────────────────────────▶
 *             └──▶ open ── k of them are ─────────▶└────────┘  too few stations triggered: cancelled
 *                  consistent: raised
 *
 * Open triggers are consistent if each is within the coincidence window of the newest and, for a rule with a wave, one
 * origin explains them all. Onsets are by the devices' clocks; only retention and quarantine use the server's.
 */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { adaptQuorumToOnlineStations } from './adapt.ts';
import { expectsAftershocks, addAftershockArea } from './earthquake/aftershock-areas.ts';
import { applyMotionReport } from './earthquake/apply-motion-report.ts';
import { eventsForStatus } from './earthquake/explain.ts';
import { isShakenBy } from './earthquake/measurement.ts';
import { detectStrongMotionEvent, isConfirmedByMotion } from './earthquake/strong-motion-quorum.ts';
import { withUnresponsiveStations } from './earthquake/unresponsive.ts';
import { attachTriggersToEvents, updateTriggerPeak } from './join-event.ts';
import { reviseEvent, startEvent } from './publish-event.ts';
import { expireFalseTriggers, isQuarantined, withFalseTrigger } from './quarantine.ts';
import { buildQuorumTransition, eventCentreOf, shakingEndsUs, type QuorumTransition } from './quorum-event.ts';
import type { AssociationResult, QuorumState } from './quorum-state.ts';
import { addEvent, raiseEventIfQuorumMet } from './raise-event.ts';
import { isRedundant, isThinned } from './thinning.ts';
import { triggeredFraction } from './triggered-fraction.ts';
import {
  independentVoters,
  SAME_ARRIVAL_US,
  type ShakingStation,
  type StationNetwork,
  type Trigger,
  type TriggerMessage,
} from './trigger.ts';
import { MAX_TRIGGER_DELAY_S, triggerRetentionS } from './window.ts';

/**
 * Limits on open triggers; the oldest are evicted. The per-owner limit stops one owner's flood from evicting other
 * triggers.
 */
const MAX_OPEN = 2000;
const MAX_OPEN_PER_OWNER = 8;
/** An alert is cancelled when its share of triggered stations falls below this multiple of `rule.fraction`. */
const CANCELLED_BELOW = 0.5;

/**
 * Open triggers per station for earthquake rules: the P wave, the S wave and one before them. Other quorums keep only
 * the newest.
 */
const MAX_OPEN_PER_STATION = 3;

/**
 * Applies one trigger message to a quorum's state. Idempotent.
 *
 * @param network its `moving` must already include this message's motion
 */
export function associateTrigger(
  rule: QuorumRule,
  before: QuorumState,
  { kind, trigger, motion }: TriggerMessage,
  network: StationNetwork,
  nowUs: number,
): AssociationResult {
  const station = motion && isEarthquakeRule(rule) ? network.moving?.get(trigger.device) : undefined;
  const isRepeat = (event: QuorumState['events'][number]): boolean =>
    isRedundant(event, trigger) && station !== undefined && isShakenBy(rule, event, station);
  if (eventsForStatus(rule, before.events, trigger.status).some(isRepeat)) return { state: before, transitions: [] };
  const { device } = trigger;
  const atUs = Math.min(station?.untilUs ?? nowUs, nowUs);
  let state =
    before.unresponsive?.includes(device) === true
      ? { ...before, unresponsive: before.unresponsive.filter((other) => other !== device) }
      : before;

  // 1. Apply the message: as a vote, and as a measurement of the earthquake that explains its motion.
  // If the trigger that grew has joined an event, the station's open one is from an earlier arrival, maybe minutes ago.
  const sinceUs = station === undefined ? -Infinity : Math.min(trigger.onsetUs, station.onsetUs) - SAME_ARRIVAL_US;
  if (kind === 'updated') state = updateTriggerPeak(state, trigger, sinceUs);
  if (kind === 'raised') state = addVote(rule, state, { trigger, isPick: false }, network, nowUs);
  const isTrusted = !isQuarantined(rule.quarantine, state.falseTriggers, device, nowUs);
  if (isTrusted && station?.isPick === true) state = addVote(rule, state, station, network, nowUs);
  const healthy = healthyStations(rule, network, state, nowUs);
  const hasVoted =
    state.open.at(-1)?.device === device && !before.open.includes(state.open.at(-1) ?? trigger) && kind !== 'updated';
  if (hasVoted && state.events.length > 0) {
    // The locally adapted window separates a new event from a second one nearby.
    const { window_s: windowS } =
      station === undefined ? adaptQuorumToOnlineStations(rule, trigger.position, healthy) : rule;
    state = attachTriggersToEvents({ ...rule, window_s: windowS }, state, healthy);
  }
  if (isTrusted && station !== undefined) state = applyMotionReport(rule, state, station, atUs);

  // 2. The events that have changed are estimated again, and publish what has changed enough.
  const transitions: QuorumTransition[] = [];
  const events = state.events.map((event) =>
    before.events.includes(event) ? event : reviseEvent(rule, event, healthy, transitions, atUs),
  );
  if (events.some((event, index) => event !== state.events[index])) state = { ...state, events };

  // 3. What they do not explain may be a new event. A vote is weighed again whenever its motion has grown.
  const hasGrown = station !== undefined && station.recent.acceleration >= station.peak.acceleration;
  const newest = hasVoted || hasGrown ? state.open.findLast((one) => one.device === device) : undefined;
  const isLive =
    newest !== undefined &&
    (station === undefined
      ? newest.onsetUs === trigger.onsetUs
      : newest.onsetUs >= sinceUs && (hasVoted || newest.onsetUs >= nowUs - MAX_TRIGGER_DELAY_S * 1e6));
  const raised =
    (isLive ? raiseEventIfQuorumMet(rule, state, newest, healthy, nowUs) : undefined) ??
    (isTrusted && station !== undefined ? raiseOnStrongMotion(rule, state, station, healthy, nowUs) : undefined);
  return { state: raised?.state ?? state, transitions: [...transitions, ...(raised?.transitions ?? [])] };
}

function raiseOnStrongMotion(
  rule: QuorumRule,
  state: QuorumState,
  station: ShakingStation,
  network: StationNetwork,
  nowUs: number,
) {
  const found = detectStrongMotionEvent(rule, state.events, station, network);
  if (found === undefined) return undefined;
  const raised = { ...found, locatedFrom: 0, raisedUs: nowUs, shookUs: station.untilUs };
  return addEvent(rule, state, startEvent(rule, raised, state.events, network), 1);
}

/** Only the rule's own triggers count towards quarantine, because the motion monitor's picks largely repeat them. */
function addVote(
  rule: QuorumRule,
  before: QuorumState,
  { trigger, isPick }: { readonly trigger: Trigger; readonly isPick: boolean },
  network: StationNetwork,
  nowUs: number,
): QuorumState {
  // Ignore stale triggers, such as the backlog after an hour without an associator.
  const isPast = nowUs - trigger.onsetUs > triggerRetentionS(rule) * 1e6;
  if (isPast || isKnown(before, trigger, 0)) return before;
  const isExcused = isPick || (isEarthquakeRule(rule) && expectsAftershocks(before, trigger.position));
  const falseTriggers = isExcused
    ? before.falseTriggers
    : withFalseTrigger(rule.quarantine, before.falseTriggers, trigger.device, nowUs);
  if (isQuarantined(rule.quarantine, falseTriggers, trigger.device, nowUs)) {
    const open = before.open.filter(({ device }) => device !== trigger.device);
    return { ...before, open, falseTriggers };
  }
  // The rule and the motion monitor may each pick the same arrival.
  const isRepeated = network.moving?.has(trigger.device) === true && isKnown(before, trigger, SAME_ARRIVAL_US);
  return { ...before, falseTriggers, open: isRepeated ? before.open : withOpen(rule, before.open, trigger) };
}

function withOpen(rule: QuorumRule, open: readonly Trigger[], trigger: Trigger): readonly Trigger[] {
  const evictOldest = (triggers: readonly Trigger[], isAlike: (other: Trigger) => boolean, max: number) => {
    const alike = triggers.filter(isAlike);
    const surplus = new Set(alike.slice(0, Math.max(0, alike.length + 1 - max)));
    return triggers.filter((other) => !surplus.has(other));
  };
  const maxPerDevice = isEarthquakeRule(rule) ? MAX_OPEN_PER_STATION : 1;
  const others = evictOldest(open, ({ device }) => device === trigger.device, maxPerDevice);
  const isOfOwner = ({ owner }: Trigger): boolean => owner !== null && owner === trigger.owner;
  return [...evictOldest(others, isOfOwner, MAX_OPEN_PER_OWNER), trigger].slice(-MAX_OPEN);
}

/** Applies the passage of time: clears or cancels events, and expires triggers and quarantine records. */
export function advanceQuorum(
  rule: QuorumRule,
  before: QuorumState,
  network: StationNetwork,
  nowUs: number,
): AssociationResult {
  let falseTriggers = expireFalseTriggers(rule.quarantine, before.falseTriggers, nowUs);
  const healthy = healthyStations(rule, network, before, nowUs);
  let { unresponsive } = before;
  const transitions: QuorumTransition[] = [];
  const areas = before.aftershockAreas ?? [];
  let aftershockAreas = areas.some(({ untilUs }) => untilUs < nowUs)
    ? areas.filter(({ untilUs }) => untilUs >= nowUs)
    : areas;
  const merged = before.events.map((event) =>
    event.measurements ? reviseEvent(rule, event, healthy, transitions, nowUs) : event,
  );
  const events = merged.filter((event) => {
    const voters = independentVoters(event.members);
    const hasEnded =
      nowUs - Math.max(event.raisedUs, event.shookUs) >= rule.clear_after_s * 1e6 && nowUs >= shakingEndsUs(event);
    if (!hasEnded && (isConfirmedByMotion(event) || isThinned(event))) return true;
    const fraction = triggeredFraction(rule, voters, event.origin, healthy);
    if (!hasEnded && fraction >= rule.fraction * CANCELLED_BELOW) return true;
    if (hasEnded) unresponsive = withUnresponsiveStations(rule, unresponsive, event, healthy);
    transitions.push(buildQuorumTransition(rule, event, hasEnded ? 'cleared' : 'cancelled', fraction));
    if (hasEnded && event.shaking !== undefined) aftershockAreas = addAftershockArea(aftershockAreas, event);
    if (
      !hasEnded &&
      !expectsAftershocks({ events: merged.filter((other) => other !== event), aftershockAreas }, eventCentreOf(event))
    ) {
      // The event was cancelled, so its triggers count as false triggers after all.
      for (const { device } of event.members) {
        falseTriggers = withFalseTrigger(rule.quarantine, falseTriggers, device, nowUs);
      }
    }
    return false;
  });
  const retentionUs = triggerRetentionS(rule) * 1e6;
  const isOfEnded = ({ codaOf }: Trigger): boolean =>
    codaOf !== undefined && events.every(({ subject }) => subject !== codaOf);
  const open = before.open.filter((trigger) => nowUs - trigger.onsetUs <= retentionUs && !isOfEnded(trigger));
  const isUnchanged =
    open.length === before.open.length &&
    transitions.length === 0 &&
    events.every((event, index) => event === before.events[index]) &&
    falseTriggers === before.falseTriggers &&
    aftershockAreas === areas;
  const state = {
    open,
    events,
    falseTriggers,
    ...(unresponsive?.length && { unresponsive }),
    ...(aftershockAreas.length > 0 && { aftershockAreas }),
  };
  return { state: isUnchanged ? before : state, transitions };
}

function isKnown({ open, events }: QuorumState, { device, onsetUs }: Trigger, sameUs: number): boolean {
  const matches = (known: Trigger): boolean => known.device === device && known.onsetUs >= onsetUs - sameUs;
  return open.some(matches) || events.some(({ members }) => members.some(matches));
}

/** Hides quarantined and unresponsive stations, so that their silence is no evidence against an event. */
function healthyStations(
  rule: QuorumRule,
  network: StationNetwork,
  { falseTriggers, unresponsive }: QuorumState,
  nowUs: number,
): StationNetwork {
  const isExcluded = (device: string): boolean => isQuarantined(rule.quarantine, falseTriggers, device, nowUs);
  return {
    moving: network.moving,
    strongest: network.strongest,
    isExcluded,
    *onlineStations(around, radiusM) {
      const dead = new Set(unresponsive);
      for (const station of network.onlineStations(around, radiusM)) {
        if (!isExcluded(station.device) && !dead.has(station.device)) yield station;
      }
    },
  };
}
