import type { ConditionRuleState } from '../kinds/rule-state.ts';
import type { LateExcursion, AlertedPeriods } from './excursions.ts';

/** An upload in progress: late readings are arriving that are still the newest of their metric. */
export interface CatchUpState {
  /** When the upload is considered finished, by the log's clock. */
  readonly untilUs: number;
  /** Time of the reading that last extended `untilUs`. `arrivedUs` is its arrival by the log's clock. */
  readonly timeUs: number;
  readonly arrivedUs: number;
  /** Time of the first live reading after the upload. */
  readonly liveFromUs?: number | undefined;
  readonly excursion?: LateExcursion | undefined;
}

/** A separate rule state for a backlog that arrives after newer readings. */
export interface BackfillState {
  readonly state: ConditionRuleState;
  /** Times of the backlog's first and newest readings. */
  readonly fromUs: number;
  readonly newestUs: number;
  /** When the open excursion is closed, or without one, when the backfill expires. By the log's clock. */
  readonly untilUs: number;
  readonly excursion?: LateExcursion | undefined;
  /** The wait for the rest of the backlog has ended, so `untilUs` is the expiry. */
  readonly isClosed?: boolean | undefined;
}

/** A period without readings of a metric, by the device's clock. */
export interface ReadingGap {
  readonly metric: string;
  readonly fromUs: number;
  readonly toUs: number;
  /** Value of the reading at `toUs`, in the rule's unit. */
  readonly value: number;
}

/** Late-reading state of one rule and device. */
export interface LateReadingState {
  readonly catchUp?: CatchUpState | undefined;
  readonly backfill?: BackfillState | undefined;
  readonly reported: AlertedPeriods;
  readonly gaps?: readonly ReadingGap[] | undefined;
}
