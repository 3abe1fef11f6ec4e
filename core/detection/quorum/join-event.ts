import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import {
  filterEventsByDeviceStatus,
  areWavesPassing,
  isSeismicPhaseOf,
  isMotionTooStrongForEvent,
  canTriggerStationAt,
} from './earthquake/wavefield.ts';
import { emitUpdateIfChanged } from './publish-event.ts';
import { withoutNewestFalseTrigger } from './quarantine.ts';
import {
  eventCentreOf,
  phaseResidualsS,
  arrivalToleranceS,
  type QuorumEvent,
  type QuorumTransition,
} from './quorum-event.ts';
import type { AssociationResult, QuorumState } from './quorum-state.ts';
import { relocateEvent } from './relocate.ts';
import { sortedByOnset, type StationNetwork, type Trigger } from './trigger.ts';
import { coincidenceWindowS } from './window.ts';

/**
 * A trigger up to this many seconds after the slow wave belongs to the event, even at a station that had not triggered.
 */
const CODA_S = 15;
/** An earthquake with measurements explains triggers up to this distance, beyond the rule's `within_m`. */
const EARTHQUAKE_REACH_M = 1_000_000;
/** Merging is linear in the number of members. Above this many, new members are merged in batches or once a second. */
export const BATCH_MERGE_MIN_TRIGGERS = 100;
const BATCH_SHARE = 0.2;

/**
 * Raises the peak of a known trigger, and publishes an update if that changes its event enough. A trigger that outgrows
 * its earthquake is reopened, because it may be the next one.
 *
 * @param sinceUs open triggers before this time belong to earlier arrivals, and do not grow
 */
export function updateTriggerPeak(
  rule: QuorumRule,
  before: QuorumState,
  trigger: Trigger,
  network: StationNetwork,
  sinceUs: number,
): AssociationResult {
  const { device, peak } = trigger;
  const grow = (triggers: readonly Trigger[], fromUs = -Infinity): readonly Trigger[] => {
    const newest = triggers.findLast((known) => known.device === device);
    if (newest === undefined || newest.peak >= peak || newest.onsetUs < fromUs) return triggers;
    return triggers.map((known) => (known === newest ? { ...known, peak } : known));
  };
  const transitions: QuorumTransition[] = [];
  let open = grow(before.open, sinceUs);
  const events = before.events.map((event) => {
    const members = grow(event.members);
    if (members === event.members) return event;
    if (event.measurements && isMotionTooStrongForEvent(rule, event, trigger)) {
      const member = members.find((known) => known.device === device && known.onsetUs === trigger.onsetUs);
      if (member && open.every((known) => known.device !== device)) open = [...open, member];
      return event;
    }
    const isEarly =
      !isEarthquakeRule(rule) || members.slice(0, BATCH_MERGE_MIN_TRIGGERS).some((member) => member.device === device);
    return isEarly ? emitUpdateIfChanged(rule, { ...event, members }, network, transitions) : { ...event, members };
  });
  return { state: { ...before, open, events }, transitions };
}

/**
 * Adds open triggers to the events whose waves explain them. Triggers in an event's coda prolong it and may raise its
 * peak; for earthquakes they also stay open, because they may be the next one. Undefined if no trigger joins.
 */
export function attachTriggersToEvents(
  rule: QuorumRule,
  before: QuorumState,
  network: StationNetwork,
): AssociationResult | undefined {
  const joining = new Map<QuorumEvent, Trigger[]>();
  const isEarthquake = isEarthquakeRule(rule);
  const latest = before.events.at(-1)?.subject;
  const open = before.open.flatMap((trigger) => {
    if (latest === undefined || trigger.codaOf === latest) return [trigger];
    const event = bestEvent(
      rule,
      isEarthquake ? filterEventsByDeviceStatus(rule, before.events, trigger.status) : before.events,
      trigger,
    );
    if (event === undefined) return [trigger];
    const isCoda =
      isEarthquake && !(isSeismicPhaseOf(rule, event, trigger) && canTriggerStationAt(rule, event, trigger));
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
      event.members.length < BATCH_MERGE_MIN_TRIGGERS ||
      pendingMembers.length >= event.members.length * BATCH_SHARE;
    return isBatchFull
      ? mergePendingTriggers(rule, { ...event, pendingMembers }, network, transitions)
      : { ...event, pendingMembers };
  });
  const explained = [...joining.values()].flat().filter(({ codaOf }) => codaOf === undefined);
  const falseTriggers = withoutNewestFalseTrigger(before.falseTriggers, new Set(explained.map(({ device }) => device)));
  return { state: { ...before, open, events, falseTriggers }, transitions };
}

/** Merges the pending members. Appends an update to `transitions` if they change the event enough. */
export function mergePendingTriggers(
  rule: QuorumRule,
  { pendingMembers = [], ...event }: QuorumEvent,
  network: StationNetwork,
  transitions: QuorumTransition[],
): QuorumEvent {
  return emitUpdateIfChanged(rule, withMembers(rule, event, pendingMembers, network), network, transitions);
}

function bestEvent(rule: QuorumRule, events: readonly QuorumEvent[], trigger: Trigger): QuorumEvent | undefined {
  let best: { readonly event: QuorumEvent; readonly offS: number } | undefined;
  for (const event of events) {
    const offS = residualOf(rule, event, trigger);
    if (offS !== undefined && (best === undefined || offS < best.offS)) best = { event, offS };
  }
  return best?.event;
}

/**
 * The trigger's residual in seconds. Undefined if the event does not explain it, for example because it precedes the
 * wave.
 */
function residualOf(rule: QuorumRule, event: QuorumEvent, trigger: Trigger): number | undefined {
  const { members, origin } = event;
  const isEarthquake = isEarthquakeRule(rule);
  const awayM = distanceM(eventCentreOf(event), trigger.position);
  if (awayM > Math.max(rule.within_m, event.measurements ? EARTHQUAKE_REACH_M : 0)) return undefined;
  if (isEarthquake && isMotionTooStrongForEvent(rule, event, trigger)) return undefined;
  const isMember = members.some(({ device }) => device === trigger.device);
  if (origin === undefined) {
    const lastUs = Math.max(...members.map(({ onsetUs }) => onsetUs));
    const offS = Math.abs(trigger.onsetUs - lastUs) / 1e6;
    if (isEarthquake) return areWavesPassing(rule, event, trigger.position, trigger.onsetUs) ? offS : undefined;
    return offS <= (isMember ? rule.clear_after_s : coincidenceWindowS(rule, 0)) ? offS : undefined;
  }
  const { fastS, slowS } = phaseResidualsS(rule, origin, trigger);
  const shakesForS = isMember ? rule.clear_after_s : Math.min(CODA_S, rule.clear_after_s);
  const isExplained =
    (fastS >= -arrivalToleranceS(rule, origin) && slowS <= shakesForS) ||
    (isEarthquake && areWavesPassing(rule, event, trigger.position, trigger.onsetUs));
  return isExplained ? Math.min(Math.abs(fastS), Math.abs(slowS)) : undefined;
}

function withMembers(
  rule: QuorumRule,
  before: QuorumEvent,
  joined: readonly Trigger[],
  network: StationNetwork,
): QuorumEvent {
  const byDevice = new Map(before.members.map((member) => [member.device, member]));
  for (const trigger of sortedByOnset(joined)) {
    const known = byDevice.get(trigger.device);
    // A timed onset replaces the start of strong motion.
    const isEarlier =
      known === undefined || (before.strongMotionStatus !== undefined && trigger.onsetUs < known.onsetUs);
    const peak = Math.max(trigger.peak, known?.peak ?? 0);
    byDevice.set(trigger.device, { ...(isEarlier ? trigger : known), peak });
  }
  const all = [...byDevice.values()];
  // Without a wave, the first member is the event's centre and must stay first.
  const fixed = rule.wave === undefined ? 1 : 0;
  const members = [...all.slice(0, fixed), ...sortedByOnset(all.slice(fixed))];
  const shookUs = Math.max(before.shookUs, ...joined.map(({ onsetUs }) => onsetUs));
  return relocateEvent(rule, { ...before, shookUs, members }, network);
}
