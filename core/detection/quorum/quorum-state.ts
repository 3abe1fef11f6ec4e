import type { AftershockArea } from './earthquake/aftershock-areas.ts';
import type { FalseTriggerTimesByDevice } from './quarantine.ts';
import type { QuorumEvent, QuorumTransition } from './quorum-event.ts';
import type { Trigger } from './trigger.ts';

export interface QuorumState {
  /** Triggers that belong to no event, in arrival order. */
  readonly open: readonly Trigger[];
  readonly events: readonly QuorumEvent[];
  readonly falseTriggers: FalseTriggerTimesByDevice;
  readonly aftershockAreas?: readonly AftershockArea[] | undefined;
}

export interface AssociationResult {
  readonly state: QuorumState;
  readonly transitions: readonly QuorumTransition[];
}

export const EMPTY_QUORUM_STATE: QuorumState = { open: [], events: [], falseTriggers: {} };
