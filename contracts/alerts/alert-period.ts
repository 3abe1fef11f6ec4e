import type { Alert, Excursion, FormulaExcursion } from '../api/alerts.ts';

export type AlertPeriod = Pick<Excursion, (keyof Excursion & keyof FormulaExcursion) | 'started_after' | 'ended_after'>;

/** When the condition of a single-device alert held, whether it is about a metric or a formula. */
export const periodOf = ({ excursion, formula }: Pick<Alert, 'excursion' | 'formula'>): AlertPeriod | undefined =>
  excursion ?? formula;

/** The start to show for an alert. For an earthquake, that is the latest origin time: `began_at` keeps the first. */
export const alertStartedAt = (alert: Pick<Alert, 'excursion' | 'formula' | 'wave' | 'began_at'>): string =>
  periodOf(alert)?.started_at ?? alert.wave?.at ?? alert.began_at;
