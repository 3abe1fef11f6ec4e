import type { Alert } from '../../../contracts/api/alerts.ts';
import { periodOf } from '../../../contracts/alerts/alert-period.ts';

/** The current estimate of an alert's start. `began_at` keeps the first, although an origin time is revised. */
export const alertStartedAt = (alert: Pick<Alert, 'excursion' | 'formula' | 'wave' | 'began_at'>): string =>
  periodOf(alert)?.started_at ?? alert.wave?.at ?? alert.began_at;
