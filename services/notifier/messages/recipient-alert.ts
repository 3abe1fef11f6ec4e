import type { Alert, Excursion } from '../../../contracts/api/alerts.ts';
import type { PublicAlert } from '../../../contracts/api/public.ts';

/** An alert as one recipient may see it. For public subscribers only the public view is ever loaded. */
export type RecipientAlert = Alert | PublicAlert;

export const isFullAlert = (alert: RecipientAlert): alert is Alert => 'device' in alert;

export const siteOf = (alert: RecipientAlert): string | undefined => (isFullAlert(alert) ? alert.site : undefined);

export const excursionOf = (alert: RecipientAlert): Excursion | undefined =>
  isFullAlert(alert) ? alert.excursion : undefined;
