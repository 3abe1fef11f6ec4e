import type { AftershockArea } from './earthquake/aftershock-areas.ts';
import type { DetectedEarthquake } from './earthquake/detected-earthquake.ts';
import type { FalseTriggerTimesByDevice } from './quarantine.ts';
import type { QuorumTransition } from './quorum-event.ts';
import type { Trigger } from './trigger.ts';

/** What is checkpointed of a quorum rule. The optional fields, and those that `Earthquake` adds, are for earthquakes. */
export interface QuorumState {
  /** Triggers that belong to no event, in arrival order. */
  readonly open: readonly Trigger[];
  readonly events: readonly DetectedEarthquake[];
  readonly falseTriggers: FalseTriggerTimesByDevice;
  /** Stations that stayed silent in an earthquake that they must have felt. Their silence counts again once they move. */
  readonly unresponsive?: readonly string[] | undefined;
  readonly aftershockAreas?: readonly AftershockArea[] | undefined;
}

export interface AssociationResult {
  readonly state: QuorumState;
  readonly transitions: readonly QuorumTransition[];
}

export const EMPTY_QUORUM_STATE: QuorumState = { open: [], events: [], falseTriggers: {} };
