import { z } from 'zod';
import { transitionSchema } from '../alerts/alert-transition.ts';
import { fieldOf } from './stream-fields.ts';

/**
 * A past alert is an excursion that was over when its readings arrived. It has a stream of its own, which no broadcaster and no
 * notifier of release 38b2dba reads, so it cannot switch a siren. Each entry has the raise and the end of one alert.
 */
export const PAST_ALERT_FIELD = 'alert';

const pastAlertSchema = z.tuple([transitionSchema, transitionSchema]).readonly();
export type PastAlertEntry = z.infer<typeof pastAlertSchema>;

/** Undefined for an entry that this version cannot read. */
export function parsePastAlert(fields: readonly string[]): PastAlertEntry | undefined {
  try {
    return pastAlertSchema.parse(JSON.parse(fieldOf(fields, PAST_ALERT_FIELD) ?? ''));
  } catch {
    return undefined;
  }
}
