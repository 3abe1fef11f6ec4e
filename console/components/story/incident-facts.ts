/** The period, limit and peak of a whole incident. */
import { alertStartedAt, periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { formatDisplayValue } from '../../format/measures.ts';
import { formatDateTime } from '../../format/times.ts';
import {
  describeExcursion,
  describeFormulaExcursion,
  describeFormulaLimit,
  describeFormulaPeak,
  describeThreshold,
  formatExcursionValue,
  peakLabelOf,
  qualifyDuration,
  metricTitleIn,
} from '../excursion-text.ts';
import type { Incident, Wording } from './story-model.ts';

export const startedMsOfIncident = ({ alerts }: Incident): number =>
  Math.min(...alerts.map((alert) => Date.parse(alertStartedAt(alert))));

/** Undefined while the incident is active. */
function endedMsOfIncident({ newest }: Incident): number | undefined {
  const endedAt = periodOf(newest)?.ended_at ?? newest.ended_at;
  return endedAt === null ? undefined : Date.parse(endedAt);
}

export function describeDuration(incident: Incident, { t, nowMs }: Wording): string {
  const seconds = ((endedMsOfIncident(incident) ?? nowMs) - startedMsOfIncident(incident)) / 1000;
  const gaps = { ...periodOf(incident.newest), started_after: periodOf(incident.first)?.started_after };
  return qualifyDuration(seconds, gaps, t);
}

/** `from 02:20 to 03:24`, or `since 02:20`. The end has its date only if that differs from the start's. */
export function describePeriod(incident: Incident, { words, settings }: Wording, from: string): string {
  const endedMs = endedMsOfIncident(incident);
  if (endedMs === undefined) return words.since(from);
  return words.fromTo(from, formatDateTime(endedMs, settings, startedMsOfIncident(incident)));
}

/** `above 8 °C`; undefined if the alert has no numeric limit. */
export function describeLimit({ excursion, formula }: Alert, { t, settings: { locale } }: Wording): string | undefined {
  return excursion ? describeThreshold(excursion, t, locale) : formula && describeFormulaLimit(formula, t, locale);
}

const UNFINISHED = { duration_s: null, ended_by_rule_change: undefined, ended_beyond_other_limit: undefined };

/** The condition that raised a single-device alert, as a sentence. */
export function describeCause({ excursion, formula }: Alert, { t, words, settings }: Wording): string | undefined {
  const { locale } = settings;
  if (formula !== undefined) return describeFormulaExcursion({ ...formula, ...UNFINISHED }, true, t, locale);
  if (excursion === undefined) return undefined;
  const { measure, metric, condition } = excursion;
  const limit = describeThreshold(excursion, t, locale);
  const isNumeric = measure === 'value' || measure === 'rate' || measure === 'score';
  if (isNumeric && metric !== null && condition !== null && limit !== undefined) {
    return words.beyondLimit[excursion.per ? 'consumption' : measure](metricTitleIn(excursion, t), limit);
  }
  return describeExcursion({ ...excursion, ...UNFINISHED, peak: null }, false, t, locale);
}

/** What neither the cause nor the peak says: the zone of a position, or the value of an alert without a peak. */
export function describeEvidence(
  { excursion, transitions }: AlertDetails,
  { t, settings }: Wording,
): string | undefined {
  if (excursion === undefined) return undefined;
  const { measure, peak, value, per } = excursion;
  const zone = transitions[0]?.evidence.zone;
  if (measure === 'position') return zone && t.excursion.measured(t.excursion.zone, zone);
  if (measure === 'silence' || measure === 'boolean' || peak !== null || value === null) return undefined;
  const label = t.excursion.whenRaised[per ? 'consumption' : measure];
  return t.excursion.measured(label, formatExcursionValue(excursion, value, t, settings.locale));
}

/** Says so if stored readings have moved the start to before detection's own, as they do for a new limit. */
export function describeBackdatedStart(alert: AlertDetails, { words, settings }: Wording): string | undefined {
  const { excursion, transitions, replaces } = alert;
  const sinceUs = transitions[0]?.evidence.since_us;
  if (excursion === undefined || sinceUs === undefined || replaces !== undefined) return undefined;
  const startedMs = Date.parse(excursion.started_at);
  const foundMs = sinceUs / 1000;
  return foundMs - startedMs > MINUTE_MS ? words.foundLater(formatDateTime(foundMs, settings, startedMs)) : undefined;
}

/** Peaks can be compared only if they measure the same thing, on the same side of the limit. */
const peakScaleOf = ({ excursion, formula }: Alert): string =>
  [excursion?.measure, excursion?.per, excursion?.unit, formula?.raised.text, (excursion ?? formula)?.condition].join();

function badnessOf(alert: Alert): number {
  const { peak, condition } = periodOf(alert) ?? {};
  if (!peak) return -Infinity;
  if (condition === 'beyond') return Math.abs(peak.value);
  return condition === 'below' ? -peak.value : peak.value;
}

/** The alert with the incident's most extreme value. */
export const findWorstAlert = ({ alerts, newest }: Incident): AlertDetails =>
  alerts
    .filter((alert) => peakScaleOf(alert) === peakScaleOf(newest))
    .reduce((worst, alert) => (badnessOf(alert) > badnessOf(worst) ? alert : worst), newest);

/** `Peak: 33.1 °C`, and its time. */
export function describePeak(incident: Incident, { t, settings: { locale } }: Wording) {
  const { excursion, formula } = findWorstAlert(incident);
  const isActive = incident.newest.state === 'active';
  if (excursion?.peak) {
    const label = peakLabelOf(excursion, t);
    const value = formatExcursionValue(excursion, excursion.peak.value, t, locale);
    const { metric } = excursion.peak;
    const source = metric === excursion.metric ? '' : ` (${metricTitleIn({ ...excursion, metric }, t)})`;
    return { text: `${isActive ? t.excursion.soFar(label) : label}: ${value}${source}`, at: excursion.peak.at };
  }
  // While a formula's alert is active, its peak is only that of the last transition.
  const peak = formula && !isActive ? describeFormulaPeak(formula, t, locale) : undefined;
  return peak && { text: `${peak.label}: ${peak.value}`, at: peak.at };
}

/** How far the peak of a reading was from its limit. */
export function describeExcess(incident: Incident, { words, settings }: Wording): string | undefined {
  const { excursion } = findWorstAlert(incident);
  if (excursion?.measure !== 'value') return undefined;
  const { peak, threshold, condition } = excursion;
  if (peak === null || threshold === null || (condition !== 'above' && condition !== 'below')) return undefined;
  const { unit, convert } = displayIn(excursion.unit, excursion.display_unit);
  const excess = (convert(peak.value) - convert(threshold)) * (condition === 'above' ? 1 : -1);
  return excess > 0 ? words.excess[condition](formatDisplayValue(excess, unit, settings.locale)) : undefined;
}

/** The newest alert, with the start and the peak of the whole incident. */
export function toPlottedAlert(incident: Incident): AlertDetails {
  const { newest } = incident;
  const { excursion, formula } = newest;
  const whole = {
    started_at: new Date(startedMsOfIncident(incident)).toISOString(),
    peak: periodOf(findWorstAlert(incident))?.peak ?? null,
  };
  return {
    ...newest,
    excursion: excursion && { ...excursion, ...whole },
    formula: formula && { ...formula, ...whole },
  };
}
