import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { ConditionRule, RuleState } from '../kinds/rule-state.ts';
import {
  addAlertedPeriod,
  beginExcursion,
  isPeriodAlerted,
  updateExcursion,
  type AlertedPeriods,
  type LateExcursion,
  type PastAlert,
} from './excursions.ts';

/** Turns withheld excursions into past alerts, and records the periods that alerts have covered. */
export class ExcursionLedger {
  reported: AlertedPeriods;
  readonly past: PastAlert[] = [];
  readonly #rule: ConditionRule;

  constructor(rule: ConditionRule, reported: AlertedPeriods) {
    this.#rule = rule;
    this.reported = reported;
  }

  /** Applies a transition to a withheld excursion. Returns the excursion if it is still open. */
  track(
    excursion: LateExcursion | undefined,
    before: RuleState,
    transition: RuleTransition,
  ): LateExcursion | undefined {
    if (transition.kind === 'raised') return beginExcursion(this.#rule, before, transition);
    if (excursion === undefined) return undefined;
    if (transition.kind === 'updated') return updateExcursion(excursion, transition);
    const { sinceUs, peak: raised } = excursion;
    const atUs = Math.max(raised.atUs, transition.atUs);
    this.past.push({ sinceUs, raised, cleared: { ...transition, atUs, severity: raised.severity } });
    this.reported = addAlertedPeriod(this.reported, [sinceUs, atUs]);
    return undefined;
  }

  /** Like `track`, for readings that arrive out of order: only those can repeat a period that was already reported. */
  trackBackfill(
    excursion: LateExcursion | undefined,
    before: RuleState,
    transition: RuleTransition,
  ): LateExcursion | undefined {
    const isEnd = excursion !== undefined && transition.kind !== 'raised' && transition.kind !== 'updated';
    if (isEnd && isPeriodAlerted(this.reported, [excursion.sinceUs, Math.max(excursion.peak.atUs, transition.atUs)]))
      return undefined;
    return this.track(excursion, before, transition);
  }
}
