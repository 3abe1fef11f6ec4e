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
import { shakingEndsUs } from './earthquake/estimate.ts';
import { isConfirmedByMotion } from './earthquake/strong-motion-quorum.ts';
import {
  attachTriggersToEvents,
  BATCH_MERGE_MIN_TRIGGERS,
  mergePendingTriggers,
  updateTriggerPeak,
} from './join-event.ts';
import { expireFalseTriggers, isQuarantined, withFalseTrigger, type FalseTriggerTimesByDevice } from './quarantine.ts';
import { buildQuorumTransition, eventCentreOf, triggeredFraction, type QuorumTransition } from './quorum-event.ts';
import type { AssociationResult, QuorumState } from './quorum-state.ts';
import { raiseEventIfQuorumMet } from './raise-event.ts';
import { independentVoters, type StationNetwork, type Trigger, type TriggerMessage } from './trigger.ts';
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
const SAME_ARRIVAL_US = 1.5e6;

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
  let result: AssociationResult = { state: before, transitions: [] };
  const apply = ({ state, transitions }: AssociationResult): void => {
    result = { state, transitions: [...result.transitions, ...transitions] };
  };
  if (kind === 'updated') {
    // If the trigger that grew has joined an event, the station's open one is from an earlier arrival, maybe minutes ago.
    const sinceUs = station === undefined ? -Infinity : Math.min(trigger.onsetUs, station.onsetUs) - SAME_ARRIVAL_US;
    apply(updateTriggerPeak(rule, result.state, trigger, network, sinceUs));
    // A trigger that a known earthquake explained at first may have become too strong for it.
    const grown =
      station &&
      result.state.events.length > 0 &&
      result.state.open.findLast(({ device }) => device === trigger.device);
    if (grown && grown.onsetUs >= Math.max(sinceUs, nowUs - MAX_TRIGGER_DELAY_S * 1e6))
      apply(
        raiseEventIfQuorumMet(
          rule,
          result.state,
          grown,
          withoutQuarantined(rule, network, before.falseTriggers, nowUs),
          nowUs,
        ) ?? {
          state: result.state,
          transitions: [],
        },
      );
  }
  if (kind === 'raised') apply(addVote(rule, result.state, { trigger, isPick: false }, network, nowUs));
  if (station === undefined || isQuarantined(rule.quarantine, result.state.falseTriggers, trigger.device, nowUs))
    return result;
  if (station.isPick) apply(addVote(rule, result.state, station, network, nowUs));
  const healthy = withoutQuarantined(rule, network, result.state.falseTriggers, nowUs);
  apply(applyMotionReport(rule, result.state, station, healthy, nowUs));
  return result;
}

/** Only the rule's own triggers count towards quarantine, because the motion monitor's picks largely repeat them. */
function addVote(
  rule: QuorumRule,
  before: QuorumState,
  { trigger, isPick }: { readonly trigger: Trigger; readonly isPick: boolean },
  network: StationNetwork,
  nowUs: number,
): AssociationResult {
  // Ignore stale triggers, such as the backlog after an hour without an associator.
  const isPast = nowUs - trigger.onsetUs > triggerRetentionS(rule) * 1e6;
  if (isPast || isKnown(before, trigger, 0)) return { state: before, transitions: [] };
  const isExcused = isPick || (isEarthquakeRule(rule) && expectsAftershocks(before, trigger.position));
  const falseTriggers = isExcused
    ? before.falseTriggers
    : withFalseTrigger(rule.quarantine, before.falseTriggers, trigger.device, nowUs);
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
  // The locally adapted window separates a new event from a second one nearby. Large events skip this expensive lookup.
  const isYoung = state.events.some(({ members }) => members.length < BATCH_MERGE_MIN_TRIGGERS);
  const { window_s: windowS } = isYoung ? adaptQuorumToOnlineStations(rule, trigger.position, healthy) : rule;
  const joined = attachTriggersToEvents({ ...rule, window_s: windowS }, state, healthy) ?? { state, transitions: [] };
  // The new trigger may still be open even if older ones have joined an event.
  const newest = joined.state.open.findLast(
    ({ device, onsetUs }) => device === trigger.device && onsetUs === trigger.onsetUs,
  );
  const raised = newest && raiseEventIfQuorumMet(rule, joined.state, newest, healthy, nowUs);
  return raised === undefined ? joined : { ...raised, transitions: [...joined.transitions, ...raised.transitions] };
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
  const healthy = withoutQuarantined(rule, network, falseTriggers, nowUs);
  const transitions: QuorumTransition[] = [];
  const areas = before.aftershockAreas ?? [];
  let aftershockAreas = areas.some(({ untilUs }) => untilUs < nowUs)
    ? areas.filter(({ untilUs }) => untilUs >= nowUs)
    : areas;
  const merged = before.events.map((event) =>
    event.pendingMembers ? mergePendingTriggers(rule, event, healthy, transitions) : event,
  );
  const events = merged.filter((event) => {
    const voters = independentVoters(event.members);
    const hasEnded =
      nowUs - Math.max(event.raisedUs, event.shookUs) >= rule.clear_after_s * 1e6 && nowUs >= shakingEndsUs(event);
    const fraction = triggeredFraction(rule, voters, event.origin, healthy);
    if (!hasEnded && (fraction >= rule.fraction * CANCELLED_BELOW || isConfirmedByMotion(event))) return true;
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
  const open = before.open.filter(({ onsetUs }) => nowUs - onsetUs <= retentionUs);
  const isUnchanged =
    open.length === before.open.length &&
    transitions.length === 0 &&
    events.every((event, index) => event === before.events[index]) &&
    falseTriggers === before.falseTriggers &&
    aftershockAreas === areas;
  const state = { open, events, falseTriggers, ...(aftershockAreas.length > 0 && { aftershockAreas }) };
  return { state: isUnchanged ? before : state, transitions };
}

function isKnown({ open, events }: QuorumState, { device, onsetUs }: Trigger, sameUs: number): boolean {
  const matches = (known: Trigger): boolean => known.device === device && known.onsetUs >= onsetUs - sameUs;
  return (
    open.some(matches) ||
    events.some(({ members, pendingMembers = [] }) => members.some(matches) || pendingMembers.some(matches))
  );
}

function withoutQuarantined(
  rule: QuorumRule,
  network: StationNetwork,
  known: FalseTriggerTimesByDevice,
  nowUs: number,
): StationNetwork {
  return {
    moving: network.moving,
    strongest: network.strongest,
    isExcluded: (device) => isQuarantined(rule.quarantine, known, device, nowUs),
    *onlineStations(around, radiusM) {
      for (const station of network.onlineStations(around, radiusM)) {
        if (!isQuarantined(rule.quarantine, known, station.device, nowUs)) yield station;
      }
    },
  };
}
