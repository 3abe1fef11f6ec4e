/** What a card says about its cause. Outages and recurrences have the words of their messages. */
import type { AlertOutage } from '../../contracts/api/alert-causes.ts';
import type { Alert, Excursion } from '../../contracts/api/alerts.ts';
import type { Device } from '../../contracts/api/devices.ts';
import { displayIn } from '../../core/telemetry/value-unit.ts';
import { formatInUnit } from '../format/measures.ts';
import { formatDateTime, roundDuration } from '../format/times.ts';
import { formatAlertTitleWithSite } from './alert-text.ts';
import { describeThreshold, formatExcursionValue } from './excursion-text.ts';
import { joinParts, type Wording } from './story/story-model.ts';

type CauseWording = Omit<Wording, 'words'>;

const MAX_NAMES = 3;

const formatTime = (at: string, { settings, nowMs }: CauseWording): string =>
  formatDateTime(Date.parse(at), settings, nowMs);

/** `Ana, Ben, Eva and 27 more` */
export function listNames(names: readonly string[], { t }: Pick<Wording, 't'>, count = names.length): string {
  return count > MAX_NAMES ? t.groups.andMore(names.slice(0, MAX_NAMES).join(', '), count - MAX_NAMES) : t.and(names);
}

export const outagePlaceOf = ({ cause, subject }: AlertOutage, t: Wording['t']): string =>
  cause === 'telltale' ? 'Telltale' : t.groups.places[cause](subject?.name ?? '');

/** `North: 30 devices offline since 02:10`, `Store keeps crossing 70 %`, or else the alert's own title. */
export function formatCauseTitle(alert: Alert, wording: CauseWording): string {
  const { t, settings } = wording;
  const { outage, excursion, device } = alert;
  const withStatus = (title: string) => (alert.status === 'Actual' ? title : `${t.status[alert.status]}: ${title}`);
  if (outage !== undefined) {
    const { offline, back, total } = outage.counts;
    const since = formatTime(outage.began_at, wording);
    const state =
      outage.ended_at === null && offline > 0 ? t.groups.silent(offline, total, since) : t.groups.back(back, total);
    return withStatus(`${outagePlaceOf(outage, t)}: ${state}`);
  }
  if (alert.recurrence === undefined || device === null) return formatAlertTitleWithSite(alert, t);
  const keeps =
    excursion?.measure === 'value' && excursion.threshold !== null
      ? t.groups.keeps.crossing(formatExcursionValue(excursion, excursion.threshold, t, settings.locale))
      : t.groups.keeps.other(t.alert.headline(alert.headline, excursion?.metric ?? ''));
  return withStatus(`${device.name} ${keeps}`);
}

/** An outage's cause and what is not watched, or how often a value has crossed. Undefined for other alerts. */
export function describeGroup(alert: Alert, wording: CauseWording): string | undefined {
  const { groups, causes } = wording.t;
  const { outage, crossings, first_crossing_at: firstAt } = alert;
  if (outage === undefined) {
    if (crossings === undefined || firstAt === undefined) return undefined;
    const verb = groups.verbs[alert.excursion?.measure === 'value' ? 'crossing' : 'other'];
    return causes.since(groups.times(verb, crossings), formatTime(firstAt, wording));
  }
  const { cause, subject, counts, devices, recovered_at: recoveredAt } = outage;
  if (outage.ended_at !== null || cause === 'telltale') {
    const offline = devices.filter(({ state }) => state === 'offline').map(({ name }) => name);
    return joinParts([
      groups.outageBegan(formatTime(outage.began_at, wording)),
      offline.length > 0 && causes.notBack(listNames(offline, wording, counts.offline)),
    ]);
  }
  const names = devices.map(({ name }) => name);
  return joinParts([
    recoveredAt === null
      ? groups.causes[cause](subject?.name ?? '')
      : groups.reconnected(formatTime(recoveredAt, wording)),
    names.length > 0 && groups.notWatched(listNames(names, wording, counts.total - counts.back)),
  ]);
}

/** `Now: 9.4 °C (limit when raised: above 8 °C).` An alert's own text already gives a current on/off state. */
export function describeValueNow(
  excursion: Excursion,
  { value, at, unit, stale, display_unit: displayUnit }: Device['metrics'][number],
  isUnreachable: boolean,
  { t, settings: { locale }, nowMs }: CauseWording,
): string | undefined {
  const isStale = stale || isUnreachable;
  if (at === null || value === null || typeof value === 'string') return undefined;
  const label = isStale ? t.causes.stale(t.ago(roundDuration((nowMs - Date.parse(at)) / 1000))) : t.causes.now;
  if (typeof value === 'boolean') {
    return isStale ? t.excursion.measured(label, formatExcursionValue(excursion, Number(value), t, locale)) : undefined;
  }
  const limit = excursion.measure === 'value' ? describeThreshold(excursion, t, locale) : undefined;
  const display = displayIn(unit ?? excursion.unit, displayUnit);
  const text = formatInUnit(value, display, locale, excursion.threshold ?? undefined);
  if (excursion.per !== undefined) return t.excursion.measured(label, text, t.excursion.meterReading);
  return t.excursion.measured(label, text, limit && `${t.excursion.limitWhenRaised.toLowerCase()}: ${limit}`);
}
