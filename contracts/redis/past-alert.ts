import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { transitionSchema } from '../alerts/alert-transition.ts';
import { streamFieldValue } from './stream-fields.ts';

/**
 * A past alert is an excursion that had ended before its readings arrived. Past alerts have their own stream, which
 * broadcasters do not read, so they cannot trigger a siren. Each entry holds one alert's raise
 * and clear transitions.
 */
export const PAST_ALERT_FIELD = 'alert';

const pastAlertSchema = z.tuple([transitionSchema, transitionSchema]).readonly();
export type PastAlertEntry = z.infer<typeof pastAlertSchema>;

/** Returns undefined if this version cannot read the entry. */
export function parsePastAlert(fields: readonly string[]): PastAlertEntry | undefined {
  return parseJsonWithSchema(pastAlertSchema, streamFieldValue(fields, PAST_ALERT_FIELD) ?? '');
}
