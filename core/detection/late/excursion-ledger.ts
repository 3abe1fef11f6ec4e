import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { ConditionRule } from '../kinds/condition-kinds.ts';
import {
  addAlertedPeriod,
  beginExcursion,
  isPeriodAlerted,
  toPastAlert,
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
  track(excursion: LateExcursion | undefined, transition: RuleTransition): LateExcursion | undefined {
    if (transition.kind === 'raised') return beginExcursion(transition);
    if (excursion === undefined) return undefined;
    if (transition.kind === 'updated') return updateExcursion(excursion, transition);
    const alert = toPastAlert(this.#rule, excursion, transition);
    this.past.push(alert);
    this.reported = addAlertedPeriod(this.reported, [alert.sinceUs, alert.cleared.atUs]);
    return undefined;
  }

  /** Like `track`, for readings that arrive out of order: only those can repeat a period that was already reported. */
  trackBackfill(excursion: LateExcursion | undefined, transition: RuleTransition): LateExcursion | undefined {
    const isEnd = excursion !== undefined && transition.kind !== 'raised' && transition.kind !== 'updated';
    if (isEnd && isPeriodAlerted(this.reported, [excursion.sinceUs, Math.max(excursion.peak.atUs, transition.atUs)]))
      return undefined;
    return this.track(excursion, transition);
  }
}
