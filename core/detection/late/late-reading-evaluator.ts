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
import { evaluateTimer, fireTimersUntil, nextTimerDueUs } from '../engine/evaluate-timer.ts';
import { evaluateAfterGap, evaluateRule, reorderDelayUs } from '../engine/evaluate.ts';
import type { ReadingWithAge } from '../engine/reading-age.ts';
import type { RuleTransition } from '../engine/reading-evaluation.ts';
import { skipReasonOf } from '../engine/skip-reason.ts';
import {
  initialRuleState,
  type ConditionRule,
  type EvaluationContext,
  type OrderedTransition,
  type RuleEvaluation,
  type RuleState,
} from '../engine/state.ts';
import { isNewerReading, type MetricHysteresisState } from '../kinds/hysteresis.ts';
import type { DeviceRule, ThresholdRule } from '../rules/rule.ts';
import {
  addAlertedPeriod,
  beginExcursion,
  closeAlertedPeriod,
  isPeriodAlerted,
  NO_ALERTED_PERIODS,
  updateExcursion,
  withExtremeReading,
  type LateExcursion,
  type PastAlert,
  type AlertedPeriods,
} from './excursions.ts';
import type { BackfillState, CatchUpState, LateReadingState } from './late-state.ts';

/** How long to wait for the next message of an upload. It grows with the age of the readings: 3 s at an age of 90 s. */
const HOLD = { share: 1 / 30, minUs: 2e6, maxUs: 15e6 };
/** A backfill never raises a live alert, so it can wait longer for the rest of an excursion. */
const BACKFILL = { openUs: 60e6, endingUs: 3e6, forgetUs: 600e6 };

export function isAlertingConditionRule(rule: DeviceRule): rule is ConditionRule {
  return rule.emits === 'alert' && rule.kind !== 'absence';
}

/** When the next timer of a state with late readings is due, by the log's clock. */
export function lateTimerDueUs(
  rule: DeviceRule,
  device: string,
  state: RuleState,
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
function ruleDueUs(rule: DeviceRule, device: string, state: RuleState, catchUp: CatchUpState | undefined): number {
  const isPaused = catchUp !== undefined && state.kind !== 'absence' && state.waiting === undefined;
  return (isPaused ? undefined : nextTimerDueUs(rule, device, state)) ?? Infinity;
}

/** Closes the active period of a restored state whose alert ended after the checkpoint. */
export function withActivePeriodClosed(late: LateReadingState, state: RuleState): LateReadingState {
  const newestUs = Math.max(0, ...metricsOf(state).map((metric) => metric.newestUs));
  return { ...late, reported: closeAlertedPeriod(late.reported, newestUs) };
}

const metricsOf = (state: RuleState): readonly MetricHysteresisState[] =>
  state.kind === 'absence' ? [] : Object.values(state.metrics);
const isBeyond = (state: RuleState): boolean =>
  metricsOf(state).some(({ beyondSinceUs }) => beyondSinceUs !== undefined);

/** Evaluates one step (a reading or a timer) of one rule and device, taking late readings into account. */
export class LateReadingEvaluator {
  state: RuleState;
  /** Transitions of live alerts. */
  readonly transitions: OrderedTransition[] = [];
  readonly past: PastAlert[] = [];
  readonly #rule: ConditionRule;
  readonly #device: string;
  #catchUp: CatchUpState | undefined;
  #backfill: BackfillState | undefined;
  #reported: AlertedPeriods;

  constructor(rule: ConditionRule, device: string, state: RuleState, late: LateReadingState | undefined) {
    this.#rule = rule;
    this.#device = device;
    this.state = state;
    this.#catchUp = late?.catchUp;
    this.#backfill = late?.backfill;
    this.#reported = late?.reported ?? NO_ALERTED_PERIODS;
  }

  get late(): LateReadingState {
    return { catchUp: this.#catchUp, backfill: this.#backfill, reported: this.#reported };
  }

  /** Evaluates a reading. Returns false if it was skipped. */
  evaluate(reading: ReadingWithAge, context: EvaluationContext): boolean {
    const isLate = reading.age?.isLate === true;
    const isAfterGap = this.#rule.lateness_s === 0 && (isLate || this.#catchUp !== undefined);
    const evaluation = (isAfterGap ? evaluateAfterGap : evaluateRule)(this.#rule, this.state, reading, context);
    if (evaluation.state === this.state) {
      return (isLate || this.#backfill !== undefined) && this.#evaluateBackfill(reading, context);
    }
    if (isLate) this.#extendCatchUp(reading, context.arrivedUs);
    else this.#markLiveReading(reading, context.arrivedUs);
    this.apply(evaluation);
    if (this.#catchUp?.excursion !== undefined) {
      this.#catchUp = { ...this.#catchUp, excursion: withExtremeReading(this.#rule, this.#catchUp.excursion, reading) };
    }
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
    } else this.#fireBackfillTimer(atUs);
    return atUs;
  }

  /** Resets the state after the device's clock was set back, because earlier times are no longer comparable. */
  restart(): void {
    this.#endCatchUp();
    this.#closeBackfill();
    this.#backfill = undefined;
    this.#reported = NO_ALERTED_PERIODS;
  }

  /** Applies an evaluation of the rule's main state, and either publishes or withholds each transition. */
  apply({ state, transitions }: RuleEvaluation): void {
    let before = this.state;
    this.state = state;
    for (const { transition } of transitions) {
      const catchUp = this.#catchUp;
      const isWithheld = transition.kind === 'raised' && transition.atUs < (catchUp?.liveFromUs ?? Infinity);
      if (catchUp !== undefined && (isWithheld || catchUp.excursion !== undefined)) {
        this.#catchUp = { ...catchUp, excursion: this.#trackExcursion(catchUp.excursion, before, transition) };
      } else this.#publish(transition);
      if (transition.kind === 'cleared') before = state;
    }
  }

  #publish(given: RuleTransition): void {
    // A timer may have raised the alert after the time of the late reading that ends it.
    const earliestUs = this.#catchUp === undefined ? 0 : (this.#reported.activeSinceUs ?? 0);
    const transition = given.atUs < earliestUs ? { ...given, atUs: earliestUs } : given;
    if (transition.kind === 'raised') this.#reported = { ...this.#reported, activeSinceUs: transition.atUs };
    else if (transition.kind !== 'updated') this.#reported = closeAlertedPeriod(this.#reported, transition.atUs);
    this.transitions.push({ transition, place: this.transitions.length });
  }

  /** Applies a transition to a withheld excursion. Returns the excursion if it is still open. */
  #trackExcursion(
    excursion: LateExcursion | undefined,
    before: RuleState,
    transition: RuleTransition,
  ): LateExcursion | undefined {
    if (transition.kind === 'raised') return beginExcursion(this.#rule, before, transition);
    if (excursion === undefined) return undefined;
    if (transition.kind === 'updated') return updateExcursion(excursion, transition);
    const { sinceUs, peak: raised } = excursion;
    const atUs = Math.max(raised.atUs, transition.atUs);
    if (!isPeriodAlerted(this.#reported, [sinceUs, atUs])) {
      this.past.push({ sinceUs, raised, cleared: { ...transition, atUs, severity: raised.severity } });
      this.#reported = addAlertedPeriod(this.#reported, [sinceUs, atUs]);
    }
    return undefined;
  }

  /** Only an upload that is catching up extends the wait: a device that is always late must not postpone its alert forever. */
  #extendCatchUp({ timeUs }: ReadingWithAge, arrivedUs: number): void {
    const before = this.#catchUp;
    if (before?.liveFromUs !== undefined) return;
    if (before !== undefined && timeUs - before.timeUs <= 2 * (arrivedUs - before.arrivedUs)) return;
    // Uses the arrival time, because a backtest does not know the signing time.
    const holdUs = Math.min(HOLD.maxUs, Math.max(HOLD.minUs, (arrivedUs - timeUs) * HOLD.share));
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
    if (excursion !== undefined) this.#publish(excursion.current);
  }

  #evaluateBackfill(reading: ReadingWithAge, context: EvaluationContext): boolean {
    if (this.#rule.kind !== 'threshold' || skipReasonOf(this.#rule, this.state, reading) !== 'out_of_order')
      return false;
    const { timeUs } = reading;
    const rule = withoutLateness(this.#rule);
    const known = this.#backfill;
    if (known?.state.kind === 'threshold' && !isNewerReading(known.state, reading)) {
      if (timeUs >= known.fromUs) return false;
      this.#closeBackfill();
      this.#backfill = undefined;
    }
    const before = this.#backfill ?? {
      state: initialRuleState(rule, false),
      fromUs: timeUs,
      newestUs: timeUs,
      excursion: undefined,
    };
    const { state, transitions } = evaluateAfterGap(rule, before.state, reading, context);
    let { excursion } = before;
    for (const { transition } of transitions) excursion = this.#trackExcursion(excursion, before.state, transition);
    const waitUs = excursion === undefined ? BACKFILL.forgetUs : isBeyond(state) ? BACKFILL.openUs : BACKFILL.endingUs;
    this.#backfill = {
      state,
      fromUs: Math.min(before.fromUs, timeUs),
      newestUs: Math.max(before.newestUs, timeUs),
      untilUs: context.arrivedUs + waitUs,
      excursion: excursion && withExtremeReading(rule, excursion, reading),
    };
    return true;
  }

  #fireBackfillTimer(atUs: number): void {
    const backfill = this.#backfill;
    if (backfill?.excursion === undefined) this.#backfill = undefined;
    // Live readings are beyond the limit too: wait until they raise the alert or return within the limit.
    else if (isBeyond(backfill.state) && isBeyond(this.state) && !this.state.raised) {
      this.#backfill = { ...backfill, untilUs: atUs + BACKFILL.openUs };
    } else {
      this.#closeBackfill();
      this.#backfill = { ...backfill, excursion: undefined, untilUs: atUs + BACKFILL.forgetUs };
    }
  }

  /**
   * Closes a backfill that ends during an excursion, which either continues as the live alert or ended before the live
   * readings.
   */
  #closeBackfill(): void {
    const { state, excursion, newestUs = 0 } = this.#backfill ?? {};
    if (this.#rule.kind !== 'threshold' || state === undefined || excursion === undefined) return;
    const live = metricsOf(this.state);
    const liveUs = Math.max(newestUs, ...live.map((metric) => metric.newestUs));
    const { transitions } = fireTimersUntil(withoutLateness(this.#rule), this.#device, state, liveUs);
    const cleared = transitions.find(({ transition }) => transition.kind === 'cleared')?.transition;
    if (cleared === undefined && isBeyond(state) && this.state.raised) return;
    const atUs = Math.max(newestUs, ...live.map(({ withinSinceUs = 0 }) => withinSinceUs));
    const evidence = { rule_version: this.#rule.version, readings: [] };
    this.#trackExcursion(
      excursion,
      state,
      cleared ?? { kind: 'cleared', atUs, severity: excursion.peak.severity, evidence },
    );
  }
}

const withoutLateness = (rule: ThresholdRule): ThresholdRule =>
  rule.lateness_s === 0 ? rule : { ...rule, lateness_s: 0 };
