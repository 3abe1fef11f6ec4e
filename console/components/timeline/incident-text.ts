import type { TimelineIncident, TimelineLane } from '../../../contracts/api/alert-timeline.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatExactDuration } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { timelineTexts } from '../../i18n/timeline.ts';
import { outagePlaceOf } from '../cause-text.ts';
import { describeFormulaPeak, formatExcursionValue } from '../excursion-text.ts';
import type { Level } from './scale.ts';

export function laneNameOf({ kind, name, incidents: [first] }: TimelineLane): string {
  if (first?.outage !== undefined) return outagePlaceOf(first.outage, texts.value);
  return kind === 'rule' ? texts.value.alert.headline(name, '') : name;
}

/** `Too warm`, `30 devices offline`, or `Earthquake near Pinotepa Nacional` */
export function incidentTitleOf({ headline: stored, excursion, near, outage, crossings }: TimelineIncident): string {
  const { alert: t, causes, groups } = texts.value;
  if (outage !== undefined)
    return outage.cause === 'telltale' ? causes.notWatching : causes.silent(outage.counts.total);
  const headline = t.headline(stored, excursion?.metric ?? '');
  if (crossings !== undefined) return groups.times(headline, crossings);
  return near === undefined ? headline : t.near(headline, near);
}

/** The worst value or the magnitude, if the incident has one. */
export function incidentValueOf({ excursion, formula, magnitude }: TimelineIncident): string | undefined {
  const { locale } = userLocale.value;
  if (magnitude !== undefined) return `M${formatNumber(magnitude, locale, 1)}`;
  if (formula !== undefined) return describeFormulaPeak(formula, texts.value, locale)?.value;
  return excursion?.peak ? formatExcursionValue(excursion, excursion.peak.value, texts.value, locale) : undefined;
}

/** `cancelled`, or why it ended without a recovery, such as `moved to another rule`. */
export function incidentEndOf({ state, end_reason: reason }: TimelineIncident): string | undefined {
  if (state !== 'cancelled' && reason === undefined) return undefined;
  if (reason === undefined || reason === 'false_alarm') return timelineTexts.value.cancelled;
  return texts.value.endReasons[reason].toLowerCase();
}

/** `1 h 4 min`. Seconds matter only in the first minute. */
export const formatRoughDuration = (seconds: number): string =>
  formatExactDuration(seconds < 60 ? seconds : Math.round(seconds / 60) * 60);

/** Selects the colours in `styles/levels.css`. */
export const levelOf = ({ status, severity }: Level): string =>
  status === 'Actual' ? severity.toLowerCase() : 'exercise';
