/**
 * Evaluation of a rule that raises alerts, with readings that may be late.
 *
 *   late, newest of its metric ──▶ the rule's state ──▶ raise withheld ──┬─ cleared meanwhile ──▶ past alert
 *                                                                        └─ upload finished ───▶ live alert
 *   late, behind newer ones ─────▶ backfill state ────▶ raise withheld ──── cleared ───────────▶ past alert
 *
 * A raise is withheld for a few seconds because the next message of the same upload may end it, and an alert that has
 * already ended must not sound a siren. A live reading ends the wait. All times come from the log, so replays agree.
 */
import { evaluateTimer, fireTimersUntil, nextTimerDueUs } from '../evaluation/evaluate-timer.ts';
import { evaluateAfterGap, evaluateRule, reorderDelayUs } from '../evaluation/evaluate.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { peakEvidenceOf } from '../evaluation/evidence.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import {
  isCondition,
  type ConditionRuleEvaluation,
  type ConditionRuleState,
  type EvaluationContext,
  type OrderedTransition,
  type RuleState,
} from '../kinds/rule-state.ts';
import { BackfillEvaluator } from './backfill-evaluator.ts';
import { ExcursionLedger } from './excursion-ledger.ts';
import { closeAlertedPeriod, metricsOf, NO_ALERTED_PERIODS, withPeak, type PastAlert } from './excursions.ts';
import type { CatchUpState, LateReadingState } from './late-state.ts';

/** How long to wait for the next message of an upload. It grows with the age of the readings: 3 s at an age of 90 s. */
const HOLD = { share: 1 / 30, minUs: 2e6, maxUs: 15e6 };

export const uploadWaitUs = (ageUs: number): number => Math.min(HOLD.maxUs, Math.max(HOLD.minUs, ageUs * HOLD.share));

/** When the next timer of a state with late readings is due, by the log's clock. */
export function lateTimerDueUs(
  rule: ConditionRule,
  device: string,
  state: ConditionRuleState,
  late: LateReadingState,
): number | undefined {
  const due = Math.min(
    ruleDueUs(rule, device, state, late.catchUp),
    late.catchUp?.untilUs ?? Infinity,
    late.backfill?.untilUs ?? Infinity,
  );
  return due === Infinity ? undefined : due;
}

/** Timers are paused during an upload: the next reading decides how long the previous value held. */
function ruleDueUs(
  rule: ConditionRule,
  device: string,
  state: ConditionRuleState,
  catchUp: CatchUpState | undefined,
): number {
  const isPaused = catchUp !== undefined && state.waiting === undefined;
  return (isPaused ? undefined : nextTimerDueUs(rule, device, state)) ?? Infinity;
}

/** Closes the active period of a restored state whose alert ended after the checkpoint. */
export function withActivePeriodClosed(late: LateReadingState, state: RuleState): LateReadingState {
  const metrics = isCondition(state) ? metricsOf(state) : [];
  const newestUs = Math.max(0, ...metrics.map((metric) => metric.newestUs));
  return { ...late, reported: closeAlertedPeriod(late.reported, newestUs) };
}

/** Evaluates one step (a reading or a timer) of one rule and device, taking late readings into account. */
export class LateReadingEvaluator {
  /** Transitions of live alerts. */
  readonly transitions: OrderedTransition[] = [];
  readonly #rule: ConditionRule;
  readonly #device: string;
  #catchUp: CatchUpState | undefined;
  readonly #ledger: ExcursionLedger;
  readonly #behind: BackfillEvaluator;

  constructor(rule: ConditionRule, device: string, state: ConditionRuleState, late: LateReadingState | undefined) {
    this.#rule = rule;
    this.#device = device;
    this.#catchUp = late?.catchUp;
    this.#ledger = new ExcursionLedger(rule, late?.reported ?? NO_ALERTED_PERIODS);
    this.#behind = new BackfillEvaluator(rule, device, state, late, this.#ledger);
  }

  get state(): ConditionRuleState {
    return this.#behind.liveState;
  }

  get past(): readonly PastAlert[] {
    return this.#ledger.past;
  }

  /** Whether `late` has anything to remember. */
  get hasRecord(): boolean {
    return (this.#catchUp ?? this.#behind.backfill) !== undefined || this.#ledger.reported !== NO_ALERTED_PERIODS;
  }

  get late(): LateReadingState {
    const { backfill, gaps } = this.#behind;
    return { catchUp: this.#catchUp, backfill, reported: this.#ledger.reported, gaps };
  }

  /** Evaluates a reading. Returns false if it was skipped. */
  evaluate(reading: ReadingWithAge, context: EvaluationContext): boolean {
    const isLate = reading.age?.isLate === true;
    const isAfterGap = this.#rule.lateness_s === 0 && (isLate || this.#catchUp !== undefined);
    const evaluation = (isAfterGap ? evaluateAfterGap : evaluateRule)(this.#rule, this.state, reading, context);
    if (evaluation.state === this.state) {
      return (isLate || this.#behind.backfill !== undefined) && this.#behind.evaluate(reading, context);
    }
    if (isLate) this.#extendCatchUp(reading, context.arrivedUs);
    else this.#markLiveReading(reading, context.arrivedUs);
    this.apply(evaluation);
    if (!isLate && this.#rule.lateness_s === 0) this.#endCatchUp();
    return true;
  }

  /** Fires the timer that `lateTimerDueUs` returned. Returns when it was due. */
  fireTimer(atUs: number, nowUs: number, areaOf: EvaluationContext['areaOf']): number {
    if (ruleDueUs(this.#rule, this.#device, this.state, this.#catchUp) <= atUs) {
      const evaluation = evaluateTimer(this.#rule, this.state, this.#device, atUs, nowUs, areaOf);
      this.apply(evaluation);
      return evaluation.dueUs;
    }
    if (this.#catchUp?.untilUs === atUs) {
      this.#clearIfOver(this.#catchUp);
      this.#endCatchUp();
    } else this.#behind.fireTimer(atUs);
    return atUs;
  }

  /** Resets the state after the device's clock was set back, because earlier times are no longer comparable. */
  restart(): void {
    this.#endCatchUp();
    this.#behind.restart();
    this.#ledger.reported = NO_ALERTED_PERIODS;
  }

  /** Applies an evaluation of the rule's main state, and either publishes or withholds each transition. */
  apply({ state, transitions }: ConditionRuleEvaluation): void {
    this.#behind.liveState = state;
    for (const { transition } of transitions) {
      const catchUp = this.#catchUp;
      const isWithheld = transition.kind === 'raised' && transition.atUs < (catchUp?.liveFromUs ?? Infinity);
      if (catchUp !== undefined && (isWithheld || catchUp.excursion !== undefined)) {
        this.#catchUp = { ...catchUp, excursion: this.#ledger.track(catchUp.excursion, transition) };
      } else this.#publish(transition);
    }
  }

  #publish(given: RuleTransition): void {
    // A timer may have raised the alert after the time of the late reading that ends it.
    const earliestUs = this.#catchUp === undefined ? 0 : (this.#ledger.reported.activeSinceUs ?? 0);
    const transition = given.atUs < earliestUs ? { ...given, atUs: earliestUs } : given;
    if (transition.kind === 'raised')
      this.#ledger.reported = { spans: this.#ledger.reported.spans, activeSinceUs: transition.atUs };
    else if (transition.kind !== 'updated')
      this.#ledger.reported = closeAlertedPeriod(this.#ledger.reported, transition.atUs);
    this.transitions.push({ transition, place: this.transitions.length });
  }

  /** Only an upload that is catching up extends the wait: a device that is always late must not postpone its alert forever. */
  #extendCatchUp({ timeUs }: ReadingWithAge, arrivedUs: number): void {
    const before = this.#catchUp;
    if (before?.liveFromUs !== undefined) return;
    if (before !== undefined && timeUs - before.timeUs <= 2 * (arrivedUs - before.arrivedUs)) return;
    // Uses the arrival time, because a backtest does not know the signing time.
    const holdUs = uploadWaitUs(arrivedUs - timeUs);
    const untilUs = arrivedUs + Math.round(reorderDelayUs(this.#rule) + holdUs);
    this.#catchUp = { untilUs, timeUs, arrivedUs, excursion: before?.excursion };
  }

  #markLiveReading({ timeUs }: ReadingWithAge, arrivedUs: number): void {
    const before = this.#catchUp;
    if (before === undefined || before.liveFromUs !== undefined) return;
    const untilUs = Math.min(before.untilUs, arrivedUs + Math.round(reorderDelayUs(this.#rule)));
    this.#catchUp = { ...before, untilUs, liveFromUs: timeUs };
  }

  /** Clears the excursion if the last readings were within the limits and `clear_after_s` has passed since. */
  #clearIfOver({ excursion, arrivedUs }: CatchUpState): void {
    if (excursion === undefined) return;
    const passed = fireTimersUntil(this.#rule, this.#device, this.state, arrivedUs);
    if (!passed.state.raised) this.apply(passed);
  }

  #endCatchUp(): void {
    const excursion = this.#catchUp?.excursion;
    this.#catchUp = undefined;
    if (excursion === undefined) return;
    this.#publish(withPeak(excursion.current, peakEvidenceOf(this.#rule, this.state.breach)));
  }
}
