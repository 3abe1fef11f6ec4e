import type { Alert } from '../../../contracts/api/alerts.ts';

/** The current estimate of an alert's start. `began_at` keeps the first, although an origin time is revised. */
export const alertStartedAt = (alert: Pick<Alert, 'excursion' | 'wave' | 'began_at'>): string =>
  alert.excursion?.started_at ?? alert.wave?.at ?? alert.began_at;
