import { isAheadUs } from '../../time/clock-step.ts';

/** The log's clock was set back. */
export interface BackwardStep {
  /** The latest time that the state can have recorded by the new clock, Unix microseconds. */
  readonly nowUs: number;
  /** Size of the step; 0 if unknown, which restarts the timers that began in the future. */
  readonly byUs: number;
}

export const rewindUs = (atUs: number, { nowUs, byUs }: BackwardStep): number =>
  isAheadUs(atUs, nowUs) ? Math.min(nowUs, atUs - byUs) : atUs;

export const rewindOptionalUs = (atUs: number | undefined, step: BackwardStep): number | undefined =>
  atUs === undefined ? undefined : rewindUs(atUs, step);
