import type { RuleState } from '../engine/evaluate.ts';
import type { Excursion, Reported } from './excursions.ts';

/** Late readings that are the newest of their metric are arriving. */
export interface CatchUp {
  /** When the upload counts as finished, by the clock of the log. */
  readonly untilUs: number;
  /** The reading that last extended `untilUs`: its time, and its arrival by the clock of the log. */
  readonly timeUs: number;
  readonly arrivedUs: number;
  /** Time of the first live reading since. */
  readonly liveFromUs?: number | undefined;
  readonly excursion?: Excursion | undefined;
}

/** A second state of the rule, for a backlog that arrives behind newer readings. */
export interface Backfill {
  readonly state: RuleState;
  /** Times of its first and newest reading. */
  readonly fromUs: number;
  readonly newestUs: number;
  /** When an open excursion is closed, or else the backfill is forgotten, by the clock of the log. */
  readonly untilUs: number;
  readonly excursion?: Excursion | undefined;
}

/** What one rule remembers of a device's late readings. Release 38b2dba ignores it. */
export interface LateState {
  readonly catchUp?: CatchUp | undefined;
  readonly backfill?: Backfill | undefined;
  readonly reported: Reported;
}
