/** Decides when an event has changed enough for a new version of its alert. */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { estimateEventShaking, hasShakingChanged, hasIntensityClassRisen } from './earthquake/estimate.ts';
import { withStationMotion } from './earthquake/measurement.ts';
import { filterEventsByDeviceStatus, areWavesPassing, hasPWaveArrived } from './earthquake/wavefield.ts';
import { withoutNewestFalseTrigger } from './quarantine.ts';
import {
  eventCentreOf,
  buildQuorumTransition,
  triggeredFraction,
  severityOfEvent,
  eventStatusOf,
  type QuorumEvent,
  type QuorumTransition,
  type LastPublishedEventState,
} from './quorum-event.ts';
import type { AssociationResult, QuorumState } from './quorum-state.ts';
import { relocateEvent } from './relocate.ts';
import { independentVoters, type StationNetwork } from './trigger.ts';

/**
 * An update is published when the votes have grown by this factor, or the origin has moved by this multiple of its
 * error.
 */
const UPDATE_VOTE_FACTOR = 2;
const UPDATE_ERROR_FACTOR = 1;
/** Intervals at which shaking is estimated and, unless its growth is urgent, published. */
const ESTIMATE_INTERVAL_US = 250_000;
const PUBLISH_INTERVAL_US = 1_000_000;
const LATE_RAISE_US = 5_000_000;

/** Adds a new event with what its stations have measured so far, and raises its alert. */
export function addRaisedEvent(
  rule: QuorumRule,
  before: QuorumState,
  found: Omit<QuorumEvent, 'told'>,
  network: StationNetwork,
  fraction: number,
): AssociationResult {
  let event: QuorumEvent = { ...found, told: { severity: rule.severity, voters: 0, position: eventCentreOf(found) } };
  if (isEarthquakeRule(rule)) {
    // When the last vote was delayed, the other stations' newest reports are from after their strongest shaking.
    const earlier = found.raisedUs - found.shookUs > LATE_RAISE_US ? [...(network.strongest?.values() ?? [])] : [];
    const passing = earlier.filter(({ trigger, untilUs }) => areWavesPassing(rule, event, trigger.position, untilUs));
    for (const station of [...passing, ...(network.moving?.values() ?? [])]) {
      const { position, device, status } = station.trigger;
      if (network.isExcluded?.(device) === true || filterEventsByDeviceStatus(rule, [event], status).length === 0)
        continue;
      if (
        isMember(event, device) ||
        (hasPWaveArrived(rule, event, position, station.onsetUs) &&
          areWavesPassing(rule, event, position, station.untilUs))
      ) {
        event = withStationMotion(rule, event, before.events, station);
      }
    }
    if (event.origin === undefined) event = relocateEvent(rule, event, network);
    const atUs = Math.min(event.raisedUs, Math.max(event.shookUs, ...(event.measurements ?? []).map((m) => m.untilUs)));
    event = { ...event, shaking: estimateEventShaking(rule, event), estimatedUs: atUs, publishedUs: atUs };
  }
  event = { ...event, told: summaryOf(rule, event) };
  const devices = new Set(event.members.map(({ device }) => device));
  return {
    state: {
      ...before,
      events: [...before.events, event],
      falseTriggers: withoutNewestFalseTrigger(before.falseTriggers, devices),
    },
    transitions: [buildQuorumTransition(rule, event, 'raised', fraction)],
  };
}

/**
 * Appends an update to `transitions` if the event has changed enough.
 *
 * @param atUs time of the motion report that changed the event; undefined for a trigger
 */
export function emitUpdateIfChanged(
  rule: QuorumRule,
  before: QuorumEvent,
  network: StationNetwork,
  transitions: QuorumTransition[],
  atUs?: number,
): QuorumEvent {
  const isEstimateDue = atUs !== undefined && atUs - (before.estimatedUs ?? -Infinity) >= ESTIMATE_INTERVAL_US;
  const isOutdated = atUs === undefined || isEstimateDue ? needsUpdate(rule, before) : false;
  if (!isOutdated && !isEstimateDue) return before;
  const shaking = before.measurements && estimateEventShaking(rule, before);
  const event = { ...before, shaking, estimatedUs: atUs ?? before.estimatedUs };
  const isPublishDue = atUs !== undefined && atUs - (before.publishedUs ?? -Infinity) >= PUBLISH_INTERVAL_US;
  const isUpdate =
    isOutdated ||
    hasIntensityClassRisen(before.shaking, shaking) ||
    (isPublishDue && hasShakingChanged(before.shaking, shaking));
  if (!isUpdate) return { ...event, shaking: before.shaking };
  const updated = { ...event, told: summaryOf(rule, event), publishedUs: event.estimatedUs };
  transitions.push(
    buildQuorumTransition(
      rule,
      updated,
      'updated',
      triggeredFraction(rule, independentVoters(event.members), event.origin, network),
    ),
  );
  return updated;
}

function needsUpdate(rule: QuorumRule, event: QuorumEvent): boolean {
  const { told, origin } = event;
  const now = summaryOf(rule, event);
  const movedM = origin === undefined ? 0 : distanceM(origin.position, told.position);
  return (
    now.severity !== told.severity ||
    now.status !== (told.status ?? now.status) ||
    now.voters >= told.voters * UPDATE_VOTE_FACTOR ||
    (origin !== undefined && movedM > UPDATE_ERROR_FACTOR * origin.errorM && movedM > rule.within_m / 100)
  );
}

function summaryOf(rule: QuorumRule, event: QuorumEvent): LastPublishedEventState {
  const voters = independentVoters(event.members).length;
  return {
    severity: severityOfEvent(rule, event),
    status: eventStatusOf(rule, event),
    voters,
    position: eventCentreOf(event),
  };
}

const isMember = ({ members }: QuorumEvent, id: string): boolean => members.some(({ device }) => device === id);
