import type { Alert, Excursion, FormulaExcursion } from '../api/alerts.ts';

export type AlertPeriod = Pick<Excursion, (keyof Excursion & keyof FormulaExcursion) | 'ended_after'>;

/** When the condition of a single-device alert held, whether it is about a metric or a formula. */
export const periodOf = ({ excursion, formula }: Pick<Alert, 'excursion' | 'formula'>): AlertPeriod | undefined =>
  excursion ?? formula;
