import { isAheadUs } from '../../time/clock-step.ts';
import type { QuorumRule } from '../rules/rule.ts';
import type { QuorumDecision, QuorumEngine } from './quorum-engine.ts';
import type { TriggerMessage } from './trigger.ts';

const TICK_US = 1e6;
/** A longer gap is crossed in one step: every event has ended by then. */
const MAX_TICKS = 1000;
/** Delays up to this are normal between shards and services. Anything later is a backlog. */
export const MAX_LIVE_DELAY_US = 5e6;

/** Runs a quorum engine in log time, so that its decisions do not depend on when the triggers are read. */
export class QuorumTimeline {
  readonly engine: QuorumEngine;
  #nowUs = -Infinity;
  #tickUs: number;

  /** @param sinceUs log time of the engine's state */
  constructor(engine: QuorumEngine, sinceUs: number) {
    this.engine = engine;
    this.#tickUs = sinceUs - TICK_US;
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  /** @param receivedUs when ingest accepted the trigger's reading */
  apply(rules: readonly QuorumRule[], message: TriggerMessage, receivedUs: number): readonly QuorumDecision[] {
    // An idle engine can go back in time, for a backlog that turns up after it was given up on.
    if (receivedUs < this.#tickUs - MAX_LIVE_DELAY_US && !this.engine.isBusy) this.#nowUs = this.#tickUs = receivedUs;
    return [...this.advanceTo(rules, receivedUs), ...this.engine.apply(rules, message, this.#nowUs, receivedUs)];
  }

  /** Steps through the time up to `untilUs`, as a live worker would have done. */
  advanceTo(rules: readonly QuorumRule[], untilUs: number): readonly QuorumDecision[] {
    const decisions: QuorumDecision[] = [];
    for (let ticks = 0; this.#tickUs + TICK_US <= untilUs; ticks += 1) {
      this.#tickUs = this.engine.isBusy && ticks < MAX_TICKS ? this.#tickUs + TICK_US : untilUs;
      decisions.push(...this.engine.advance(rules, this.#tickUs));
    }
    this.#nowUs = Math.max(this.#nowUs, untilUs);
    return decisions;
  }

  /** Returns to the wall clock if that was set back. Otherwise every new trigger would look too old to count. */
  followClock(rules: readonly QuorumRule[], wallUs: number): readonly QuorumDecision[] {
    if (!isAheadUs(Math.max(this.#nowUs, this.#tickUs), wallUs)) return [];
    this.#nowUs = this.#tickUs = wallUs;
    return this.engine.rewind(rules, wallUs);
  }

  fork(): QuorumTimeline {
    return new QuorumTimeline(this.engine.fork(), this.#tickUs + TICK_US);
  }
}
