import type { Alert } from '../../contracts/api/alerts.ts';
import { JOINED, formatKm, formatMeasure, formatNumber, formatReading } from '../format/measures.ts';
import type { Texts } from '../texts/en.ts';

type Told = Pick<Alert, 'headline' | 'near' | 'device' | 'agreement' | 'strongest' | 'peak' | 'status'>;

/** `Earthquake near Pinotepa Nacional`; what is no emergency says so first. */
export function titleOf({ headline, near, device, status }: Told, t: Texts): string {
  const title =
    device !== null ? t.alert.at(headline, device.name) : near !== null ? t.alert.near(headline, near.name) : headline;
  return status === 'Actual' ? title : `${t.status[status]}: ${title}`;
}

/** What a quorum agreed on, as a sentence; undefined for what a single device has found. */
export function agreementOf({ agreement }: Told, t: Texts, locale: string, digits = 0): string | undefined {
  if (agreement === null) return undefined;
  const { votes, listening, within_m: withinM, took_s: tookS } = agreement;
  // The API rounds to whole seconds if a voter is hidden: "3.0 s" would overstate the precision.
  const took = tookS === null ? null : `${formatNumber(tookS, locale, Number.isInteger(tookS) ? 0 : digits)}${JOINED}s`;
  return t.alert.agreed(votes, listening, formatKm(withinM, locale), took);
}

export function strongestOf({ strongest, peak, device }: Told, t: Texts, locale: string): string | undefined {
  if (strongest === null) return undefined;
  const { value, unit } = strongest;
  if (device === null) return t.alert.strongest(strongest.device.name, formatMeasure(value, unit, locale));
  const last = formatReading(value, unit, locale);
  return peak === undefined
    ? t.alert.measured(last)
    : t.alert.peaked(formatReading(peak.value, peak.unit, locale), last);
}

/** What is behind an alert, in a line. */
export function proofOf(alert: Told, t: Texts, locale: string): string {
  return agreementOf(alert, t, locale, 1) ?? strongestOf(alert, t, locale) ?? '';
}
