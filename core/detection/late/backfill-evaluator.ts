import { endEvidenceOf } from '../evaluation/evidence.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import { worsePeak } from '../state/breach.ts';
import { fireTimersUntil } from '../evaluation/evaluate-timer.ts';
import { evaluateAfterGap } from '../evaluation/evaluate.ts';
import type { ReadingWithAge } from '../state/reading-age.ts';
import { skipReasonOf } from '../evaluation/skip-reason.ts';
import { initialRuleState, type ConditionRuleState, type EvaluationContext } from '../kinds/rule-state.ts';
import { isNewerReading, ownProperty, withMetric } from '../state/hysteresis.ts';
import { convertToRuleUnit } from '../rules/rule-unit.ts';
import type { ThresholdRule } from '../rules/rule.ts';
import type { ExcursionLedger } from './excursion-ledger.ts';
import { metricsOf } from './excursions.ts';
import type { BackfillState, LateReadingState, ReadingGap } from './late-state.ts';
import { gapsAfter, splitGap } from './reading-gaps.ts';

/** A backfill never raises a live alert, so it can wait longer for the rest of an excursion. */
const BACKFILL = { openUs: 60e6, endingUs: 3e6, forgetUs: 600e6 };
/** The wait for the rest of a backlog grows with the part of its gap that is still unfilled. */
const GAP_WAIT = { share: 1 / 4, minUs: 20e6, maxUs: 180e6 };

/** Evaluates a backlog that arrives behind newer readings in a separate rule state, which yields only past alerts. */
export class BackfillEvaluator {
  /** The rule's main state. A run that began in the backlog is backdated in it. */
  liveState: ConditionRuleState;
  backfill: BackfillState | undefined;
  gaps: readonly ReadingGap[] | undefined;
  /** Undefined for the kinds that skip such a backlog. */
  readonly #rule: ThresholdRule | undefined;
  readonly #device: string;
  readonly #ledger: ExcursionLedger;

  constructor(
    rule: ConditionRule,
    device: string,
    state: ConditionRuleState,
    late: LateReadingState | undefined,
    ledger: ExcursionLedger,
  ) {
    this.#rule = rule.kind === 'threshold' ? withoutLateness(rule) : undefined;
    this.#device = device;
    this.#ledger = ledger;
    this.liveState = state;
    this.backfill = late?.backfill;
    this.gaps = late?.gaps;
  }

  /** Returns false if the reading was skipped. */
  evaluate(reading: ReadingWithAge, context: EvaluationContext): boolean {
    const rule = this.#rule;
    if (rule === undefined || skipReasonOf(rule, this.liveState, reading) !== 'out_of_order') return false;
    const { timeUs } = reading;
    const known = this.backfill;
    if (known !== undefined && !isNewerReading(known.state, reading)) {
      if (timeUs >= known.fromUs) return false;
      this.#close();
      this.backfill = undefined;
    }
    if (this.backfill === undefined) this.gaps &&= splitGap(this.gaps, convertToRuleUnit(rule, reading) ?? reading);
    let backfill = this.backfill ?? {
      state: initialRuleState(rule, false),
      fromUs: timeUs,
      newestUs: timeUs,
      untilUs: context.arrivedUs,
    };
    for (const gap of this.#gapsAfter(backfill)) {
      if (gap.metric === reading.metric && gap.toUs < timeUs) backfill = this.#endGap(rule, backfill, gap);
    }
    backfill = this.#advance(rule, backfill, reading, context);
    this.backfill = { ...backfill, untilUs: context.arrivedUs + this.#waitUs(backfill) };
    return true;
  }

  /** Closes the backfill and forgets the gaps, after the device's clock was set back. */
  restart(): void {
    this.#close();
    this.backfill = undefined;
    this.gaps = undefined;
  }

  #advance(
    rule: ThresholdRule,
    before: BackfillState,
    reading: ReadingWithAge,
    context: EvaluationContext,
  ): BackfillState {
    const { state, transitions } = evaluateAfterGap(rule, before.state, reading, context);
    let { excursion } = before;
    for (const { transition } of transitions) excursion = this.#ledger.trackBackfill(excursion, transition);
    return {
      state,
      fromUs: Math.min(before.fromUs, reading.timeUs),
      newestUs: Math.max(before.newestUs, reading.timeUs),
      untilUs: before.untilUs,
      excursion,
    };
  }

  #gapsAfter({ state }: BackfillState): readonly ReadingGap[] {
    return gapsAfter(this.gaps, state);
  }

  /** Continues a backfill with the live reading that ended its gap. */
  #endGap(rule: ThresholdRule, backfill: BackfillState, { metric, toUs, value }: ReadingGap): BackfillState {
    const reading = { device: this.#device, metric, timeUs: toUs, value };
    return this.#advance(rule, backfill, reading, { arrivedUs: toUs, areaOf: () => undefined });
  }

  #waitUs(backfill: BackfillState): number {
    const { state, excursion, newestUs } = backfill;
    if (!isBeyond(state) && excursion === undefined) return BACKFILL.forgetUs;
    if (metricsOf(state).every(({ withinSinceUs }) => withinSinceUs !== undefined)) return BACKFILL.endingUs;
    const gap = this.#gapsAfter(backfill).at(-1);
    if (gap === undefined) return isBeyond(state) ? BACKFILL.openUs : BACKFILL.endingUs;
    return Math.round(Math.min(GAP_WAIT.maxUs, Math.max(GAP_WAIT.minUs, (gap.toUs - newestUs) * GAP_WAIT.share)));
  }

  fireTimer(atUs: number): void {
    const backfill = this.backfill;
    if (backfill === undefined || !isOpen(backfill)) this.backfill = undefined;
    // Live readings are beyond the limit too: wait until they raise the alert or return within the limit.
    else if (isBeyond(backfill.state) && isBeyond(this.liveState) && !this.liveState.raised) {
      this.#backdateLiveRuns(backfill);
      this.backfill = { ...backfill, untilUs: atUs + BACKFILL.openUs };
    } else {
      this.#close();
      this.backfill = { ...backfill, excursion: undefined, isClosed: true, untilUs: atUs + BACKFILL.forgetUs };
    }
  }

  /** A run beyond the limit that the live readings continue counts towards `duration_s` from its start in the backlog. */
  #backdateLiveRuns(backfill: BackfillState): void {
    for (const { metric, toUs } of this.#gapsAfter(backfill)) {
      const live = ownProperty(this.liveState.metrics, metric);
      const { beyondSinceUs, peak: earlier } = ownProperty(backfill.state.metrics, metric) ?? {};
      if (this.#rule === undefined || live?.beyondSinceUs !== toUs || beyondSinceUs === undefined) continue;
      const peak = worsePeak(this.#rule, earlier, live.peak);
      this.liveState = withMetric(this.liveState, metric, { ...live, beyondSinceUs, peak });
    }
  }

  /**
   * Closes a backfill that ends beyond the limit or during an excursion. Its last value held until the next live
   * reading, with which the excursion either ended or continues as the live alert.
   */
  #close(): void {
    let backfill = this.backfill;
    const rule = this.#rule;
    if (rule === undefined || backfill === undefined || !isOpen(backfill)) return;
    const gaps = this.#gapsAfter(backfill);
    for (const gap of gaps) backfill = this.#endGap(rule, backfill, gap);
    let { state, excursion } = backfill;
    const { newestUs } = backfill;
    const live = metricsOf(this.liveState);
    const atUs = Math.max(newestUs, ...live.map(({ withinSinceUs = 0 }) => withinSinceUs));
    // Outside a gap, the backlog repeats a period that the live readings have already decided.
    if (excursion === undefined && atUs > newestUs && (gaps.length > 0 || this.gaps === undefined)) {
      const held = fireTimersUntil(rule, this.#device, state, atUs);
      for (const { transition } of held.transitions) excursion = this.#ledger.trackBackfill(excursion, transition);
      ({ state } = held);
    }
    if (excursion === undefined) return;
    const liveUs = Math.max(newestUs, ...live.map((metric) => metric.newestUs));
    const { transitions } = fireTimersUntil(rule, this.#device, state, liveUs);
    const cleared = transitions.find(({ transition }) => transition.kind === 'cleared')?.transition;
    if (cleared === undefined && isBeyond(state) && this.liveState.raised) return;
    const evidence = endEvidenceOf(rule, state);
    this.#ledger.trackBackfill(
      excursion,
      cleared ?? { kind: 'cleared', atUs, severity: excursion.peak.severity, evidence, endReason: 'recovered' },
    );
  }
}

const isBeyond = (state: ConditionRuleState): boolean =>
  metricsOf(state).some(({ beyondSinceUs }) => beyondSinceUs !== undefined);

/** Whether the backfill may still yield a past alert without further readings. */
const isOpen = ({ state, excursion, isClosed }: BackfillState): boolean =>
  excursion !== undefined || (isClosed !== true && !state.raised && isBeyond(state));

const withoutLateness = (rule: ThresholdRule): ThresholdRule =>
  rule.lateness_s === 0 ? rule : { ...rule, lateness_s: 0 };
