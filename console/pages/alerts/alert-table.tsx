import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { now } from '../../api/clock.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { useZones } from '../../components/use-zones.ts';
import { formatTimeOfDay, formatShortDate, formatTimeZone, roundDuration } from '../../format/times.ts';
import {
  describeEnd,
  summariseAlertEvidence,
  formatAlertTitle,
  startedMsOf,
  withIncidentPeriod,
} from '../../components/alert-text.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { groupAcknowledgementOf, groupIdOf, withGroupState, withoutTakenOver } from '../../live/causes.ts';

/** Actual alerts before exercises, then by severity. Equal ones keep their order. */
function worstFirst(alerts: readonly Alert[]): Alert[] {
  const rank = ({ status, severity }: Alert): number =>
    severitySchema.options.indexOf(severity) + (status === 'Actual' ? 0 : severitySchema.options.length);
  return alerts.toSorted((a, b) => rank(a) - rank(b));
}

/** Between crossings, the newest one stands for a recurrence that goes on. */
const isActive = ({ id, state, settles_at: settlesAt, last_crossing: last }: Alert): boolean =>
  state === 'active' || (settlesAt !== undefined && last?.id === id);

/** Lists incidents, each by its newest alert, in two groups: active, then ended. */
export function AlertTable({ alerts }: { readonly alerts: readonly Alert[] }) {
  const t = texts.value.alerts;
  const newest = withoutTakenOver(alerts).toSorted((a, b) => startedMsOf(b) - startedMsOf(a));
  const groups = [
    { name: t.active, alerts: worstFirst(newest.filter(isActive)) },
    { name: t.ended, alerts: newest.filter((alert) => !isActive(alert)) },
  ].filter((group) => group.alerts.length > 0);
  const { words } = useZones();
  const hasZones = alerts.some(({ zones }) => zones.length > 0);
  return (
    <table class="table cards past">
      <thead>
        <tr>
          <th>{t.timeColumn(formatTimeZone(now.value, userLocale.value))}</th>
          <th>{t.severity}</th>
          <th>{t.alert}</th>
          {hasZones && <th class="zone">{words.one}</th>}
          <th class="by">{t.acknowledged}</th>
          <th>{t.cause}</th>
        </tr>
      </thead>
      {groups.map((group) => (
        <tbody key={group.name}>
          <tr class="heading">
            <th colSpan={hasZones ? 6 : 5} scope="rowgroup">
              {group.name} <span>{group.alerts.length}</span>
            </th>
          </tr>
          {group.alerts.map((alert) => (
            <AlertTableRow key={alert.id} alert={alert} hasZones={hasZones} />
          ))}
        </tbody>
      ))}
    </table>
  );
}

function AlertTableRow({ alert, hasZones }: { readonly alert: Alert; readonly hasZones: boolean }) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const startedMs = startedMsOf(alert);
  const isActual = alert.status === 'Actual';
  return (
    <tr>
      <td>
        {formatShortDate(startedMs, localeSettings, now.value)}, {formatTimeOfDay(startedMs, localeSettings, 'minute')}
      </td>
      <td>
        {isActual ? (
          <SeverityBadge severity={alert.severity} />
        ) : (
          <span class={`status status-${alert.status.toLowerCase()}`}>
            {t.status[alert.status]} · {t.severity[alert.severity]}
          </span>
        )}
      </td>
      <td class="what">
        <a class="name" href={`/alerts/${alert.id}`}>
          {formatAlertTitle({ ...alert, status: 'Actual' }, t)}
        </a>
        {alert.site !== undefined && <small class="site">{alert.site}</small>}
        <small>{summariseIncident(alert, t, localeSettings.locale)}</small>
      </td>
      {hasZones && <td class="zone soft">{alert.zones.map(({ name }) => name).join(', ')}</td>}
      <td class="by soft">{acknowledgedBy(alert, t)}</td>
      <td class="was">{alert.cause?.text ?? <span class="quiet">–</span>}</td>
    </tr>
  );
}

function summariseIncident(alert: Alert, t: Texts, locale: string): string {
  const { state, unmonitored, end_reason: reason, incident_alerts: count = 1 } = alert;
  if (state === 'cancelled' && unmonitored !== true) return describeEnd(alert, t);
  // A recovery needs no label, and the evidence summary already mentions a rule change.
  const isInSummary = reason === 'recovered' || periodOf(alert)?.ended_by_rule_change === true;
  const sentences = [
    reason !== undefined && !isInSummary && `${describeEnd(alert, t)}.`,
    summariseAlertEvidence(withIncidentPeriod(alert), t, locale, now.value),
    count > 1 && t.incident.alerts(count),
  ];
  return sentences.filter(Boolean).join(' ');
}

function acknowledgedBy(alert: Alert, t: Texts) {
  const { warned_only: isWarnedOnly, incident_alerts: count = 1 } = alert;
  const acknowledged = alert.acknowledged ?? groupAcknowledgementOf(alert);
  if (isWarnedOnly) return <span class="quiet">{t.alert.outsideZones}</span>;
  if (acknowledged === null)
    return isActive(alert) ? <b>{t.alert.unacknowledgedShort}</b> : <span class="quiet">–</span>;
  // An incident may have been acknowledged before its newest alert was raised.
  const fromMs =
    count > 1 && groupIdOf(alert) === undefined ? startedMsOf(alert) : Date.parse(withGroupState(alert).raised_at);
  const afterS = (Date.parse(acknowledged.at) - fromMs) / 1000;
  return t.alerts.acknowledgedAfter(acknowledged.token_name ?? acknowledged.by, t.span(roundDuration(afterS)));
}
