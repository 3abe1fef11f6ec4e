import { alertStartedAt, periodOf } from '../../contracts/alerts/alert-period.ts';
import type { Alert, StationEvidence } from '../../contracts/api/alerts.ts';
import { REHEARSAL_RULES } from '../../core/residents/audience.ts';
import { HOUR_MS } from '../../core/time/units.ts';
import { NBSP, formatKm, formatQuantity, formatNumber, formatDisplayValue } from '../format/measures.ts';
import { formatExactDuration } from '../format/times.ts';
import type { Texts } from '../i18n/en.ts';
import { describeMagnitude } from './earthquake.ts';
import { describeExcursion, describeFormulaExcursion } from './excursion-text.ts';

type AlertSummary = Pick<
  Alert,
  'headline' | 'near' | 'device' | 'agreement' | 'strongest' | 'excursion' | 'formula' | 'state' | 'past' | 'status'
> &
  Partial<Pick<Alert, 'began_at' | 'follows'>>;

/** The alert's title, such as `Earthquake near Pinotepa Nacional`, prefixed with its status unless that is Actual. */
export function formatAlertTitle(alert: AlertSummary, t: Texts): string {
  const { headline: stored, past, status, excursion } = alert;
  // The status prefix already marks a drill.
  const isMarkedDrill = status === 'Exercise' && stored === 'Drill earthquake';
  const headline = t.alert.headline(isMarkedDrill ? 'Earthquake' : stored, excursion?.metric ?? '');
  const title = withPlace(headline, alert, t);
  const marked = past === true ? `${t.sensorHealth.pastAlert}: ${title}` : title;
  return status === 'Actual' ? marked : `${t.status[status]}: ${marked}`;
}

/** `Pump alarm` already names a device that is called "pump". */
function withPlace(headline: string, { device, near }: AlertSummary, t: Texts): string {
  if (device === null) return near === null ? headline : t.alert.near(headline, near.name);
  const namesDevice = headline.replace(':', '').toLowerCase().startsWith(`${device.name.toLowerCase()} `);
  return namesDevice ? headline : t.alert.at(headline, device.name);
}

/** The title with the device's site, unless that only repeats the device's name. */
export function formatAlertTitleWithSite(alert: AlertSummary & Pick<Alert, 'site'>, t: Texts): string {
  const { site, device } = alert;
  const title = formatAlertTitle(alert, t);
  return site === undefined || site === device?.name ? title : `${title}, ${site}`;
}

/** The worker stores at most this many stations as evidence for an alert. */
const MAX_STATIONS = 150;
const NOT_ONLINE_NEARBY: ReadonlySet<string> = new Set(['silent', 'disabled', 'too-far', 'no-position']);

/**
 * Summarises the quorum: `9 stations triggered. The quorum of 4 was reached…` Undefined for a single-device alert.
 * @param alert if it has `witnesses`, the text also says how many stations were online (`agreement.listening` is not
 * that count)
 */
export function describeQuorum(
  {
    agreement,
    wave = null,
    witnesses = [],
  }: Pick<Alert, 'agreement'> & Partial<Pick<Alert, 'wave'>> & { readonly witnesses?: readonly StationEvidence[] },
  t: Texts,
  locale: string,
): string | undefined {
  if (agreement === null) return undefined;
  const { votes, needed, within_m: withinM, took_s: tookS } = agreement;
  const others = witnesses.filter(
    ({ no_vote: noVote, distance_m: awayM }) =>
      noVote !== null && !NOT_ONLINE_NEARBY.has(noVote.reason) && (awayM ?? 0) <= withinM,
  );
  const isCountable =
    others.length > 0 &&
    witnesses.length < MAX_STATIONS &&
    witnesses.every(({ vote, distance_m: awayM }) => vote === null || (awayM ?? 0) <= withinM);
  const count = isCountable
    ? t.earthquake.stationsOf(votes, votes + others.length, formatKm(withinM, locale))
    : t.earthquake.stations(votes);
  if (agreement.strong_motion === true) return `${count}. ${t.earthquake.byStrongMotion(needed)}`;
  if (tookS === null) return `${count}.`;
  // The API rounds to whole seconds if a triggered station is hidden: "3.0 s" would overstate the precision.
  const took = `${formatNumber(tookS, locale, Number.isInteger(tookS) ? 0 : 1)}${NBSP}s`;
  return `${count}. ${t.earthquake[wave === null ? 'quorumReachedAfter' : 'quorumReachedAfterOrigin'](needed, took)}`;
}

/** Explains a start long before the alert, as with a new limit. The usual delays of limits are shorter than an hour. */
function describeEarlyStart({ excursion, began_at: beganAt, follows }: AlertSummary, t: Texts): string | undefined {
  if (excursion?.measure !== 'value' || beganAt === undefined || follows !== undefined) return undefined;
  const leadMs = Date.parse(beganAt) - Date.parse(excursion.started_at);
  if (leadMs <= HOUR_MS) return undefined;
  return t.excursion.beyondBeforeRaise(formatExactDuration(leadMs / 1000).replaceAll(' ', NBSP));
}

export function describePeakReading(alert: AlertSummary, t: Texts, locale: string, nowMs?: number): string | undefined {
  const { strongest, excursion, formula, device, state } = alert;
  if (excursion !== undefined) {
    const sentences = [
      describeExcursion(excursion, state === 'active', t, locale, nowMs),
      describeEarlyStart(alert, t),
    ];
    return sentences.filter(Boolean).join(' ');
  }
  if (formula !== undefined) return describeFormulaExcursion(formula, state === 'active', t, locale);
  if (strongest === null) return undefined;
  const { value, unit } = strongest;
  if (device === null) return t.alert.peakAt(strongest.device.name, formatQuantity(value, unit, locale));
  return t.alert[state === 'cleared' ? 'whenResolved' : 'measured'](formatDisplayValue(value, unit, locale));
}

/** A one-line summary of the alert's magnitude and evidence. */
export function summariseAlertEvidence(
  alert: AlertSummary & Pick<Alert, 'wave' | 'shaking' | 'warning_history'>,
  t: Texts,
  locale: string,
  nowMs?: number,
): string {
  const evidence = describeQuorum(alert, t, locale) ?? describePeakReading(alert, t, locale, nowMs);
  return [describeMagnitude(alert, t, locale), evidence].filter(Boolean).join(' ');
}

/** The time under which an alert, or the incident that it stands for, is listed. */
export const startedMsOf = (alert: Alert): number => Date.parse(alert.incident_started_at ?? alertStartedAt(alert));

/** Gives the newest alert of an incident the start and the duration of the whole incident. */
export function withIncidentPeriod(alert: Alert): Alert {
  const { excursion, formula, incident_started_at: startedAt } = alert;
  const period = periodOf(alert);
  if (startedAt === undefined || period === undefined) return alert;
  const durationS = period.ended_at === null ? null : (Date.parse(period.ended_at) - Date.parse(startedAt)) / 1000;
  const whole = { started_at: startedAt, duration_s: durationS };
  return { ...alert, excursion: excursion && { ...excursion, ...whole }, formula: formula && { ...formula, ...whole } };
}

/** How an ended alert ended. The public view has no reason, and a drill that is stopped early is no false alarm. */
export function describeEnd(
  { state, end_reason: reason, rule }: Pick<Alert, 'state' | 'end_reason' | 'rule'>,
  t: Texts,
): string {
  if (reason !== undefined && !REHEARSAL_RULES.includes(rule.id)) return t.endReasons[reason];
  return state === 'cancelled' ? t.alert.cancelled : t.endReasons.recovered;
}
