/** Decides when an event has changed enough for a new version of its alert. */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { estimate, hasChanged, isUrgent } from './earthquake/estimate.ts';
import { withMotion } from './earthquake/measurement.ts';
import { eventsExplaining, isPassing, isSinceFirstWave } from './earthquake/wavefield.ts';
import { withoutNewest } from './quarantine.ts';
import {
  centreOf,
  describe,
  heardBy,
  severityOfEvent,
  statusOf,
  type QuorumEvent,
  type QuorumTransition,
  type Told,
} from './quorum-event.ts';
import type { Association, QuorumState } from './quorum-state.ts';
import { relocate } from './relocate.ts';
import { votersAmong, type Network } from './trigger.ts';

/** Worth a version: this many times as many votes, and an origin this much farther off than its error. */
const MANY_MORE_VOTES = 2;
const FAR_OFF = 1;
/** The shaking is estimated this often, and published this often unless its growth is urgent. */
const ESTIMATE_EVERY_US = 250_000;
const PUBLISH_EVERY_US = 1_000_000;

/** Adds a new event with what its stations have measured so far, and raises its alert. */
export function publishRaised(
  rule: QuorumRule,
  before: QuorumState,
  found: Omit<QuorumEvent, 'told'>,
  network: Network,
  fraction: number,
): Association {
  let event: QuorumEvent = { ...found, told: { severity: rule.severity, voters: 0, position: centreOf(found) } };
  if (isEarthquakeRule(rule)) {
    for (const station of network.moving?.values() ?? []) {
      const { position, device, status } = station.trigger;
      if (network.isExcluded?.(device) === true || eventsExplaining(rule, [event], status).length === 0) continue;
      if (
        isMember(event, device) ||
        (isSinceFirstWave(rule, event, position, station.onsetUs) && isPassing(rule, event, position, station.untilUs))
      ) {
        event = withMotion(rule, event, before.events, station);
      }
    }
    if (event.origin === undefined) event = relocate(rule, event, network);
    const atUs = Math.min(event.raisedUs, Math.max(event.shookUs, ...(event.measurements ?? []).map((m) => m.untilUs)));
    event = { ...event, shaking: estimate(rule, event), estimatedUs: atUs, publishedUs: atUs };
  }
  event = { ...event, told: toldOf(rule, event) };
  const devices = new Set(event.members.map(({ device }) => device));
  return {
    state: {
      ...before,
      events: [...before.events, event],
      falseTriggers: withoutNewest(before.falseTriggers, devices),
    },
    transitions: [describe(rule, event, 'raised', fraction)],
  };
}

/**
 * Appends an update to `transitions` if the event has news.
 *
 * @param atUs of the motion report that changed it; undefined for a trigger
 */
export function publishChange(
  rule: QuorumRule,
  before: QuorumEvent,
  network: Network,
  transitions: QuorumTransition[],
  atUs?: number,
): QuorumEvent {
  const isEstimateDue = atUs !== undefined && atUs - (before.estimatedUs ?? -Infinity) >= ESTIMATE_EVERY_US;
  const isOutdated = atUs === undefined || isEstimateDue ? needsUpdate(rule, before) : false;
  if (!isOutdated && !isEstimateDue) return before;
  const shaking = before.measurements && estimate(rule, before);
  const event = { ...before, shaking, estimatedUs: atUs ?? before.estimatedUs };
  const isPublishDue = atUs !== undefined && atUs - (before.publishedUs ?? -Infinity) >= PUBLISH_EVERY_US;
  const isUpdate =
    isOutdated || isUrgent(before.shaking, shaking) || (isPublishDue && hasChanged(before.shaking, shaking));
  if (!isUpdate) return { ...event, shaking: before.shaking };
  const updated = { ...event, told: toldOf(rule, event), publishedUs: event.estimatedUs };
  transitions.push(
    describe(rule, updated, 'updated', heardBy(rule, votersAmong(event.members), event.origin, network)),
  );
  return updated;
}

function needsUpdate(rule: QuorumRule, event: QuorumEvent): boolean {
  const { told, origin } = event;
  const now = toldOf(rule, event);
  const movedM = origin === undefined ? 0 : distanceM(origin.position, told.position);
  return (
    now.severity !== told.severity ||
    now.status !== (told.status ?? now.status) ||
    now.voters >= told.voters * MANY_MORE_VOTES ||
    (origin !== undefined && movedM > FAR_OFF * origin.errorM && movedM > rule.within_m / 100)
  );
}

function toldOf(rule: QuorumRule, event: QuorumEvent): Told {
  const voters = votersAmong(event.members).length;
  return { severity: severityOfEvent(rule, event), status: statusOf(rule, event), voters, position: centreOf(event) };
}

const isMember = ({ members }: QuorumEvent, id: string): boolean => members.some(({ device }) => device === id);
