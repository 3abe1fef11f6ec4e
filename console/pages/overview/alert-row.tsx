import type { Alert } from '../../../contracts/api/alerts.ts';
import { now, nowMs } from '../../api/clock.ts';
import { formatDateTime } from '../../format/times.ts';
import { describeEvidence, formatAlertTitle } from '../../components/alert-text.ts';
import { needsAcknowledgement, describeAlertState } from '../../components/alert-banner.tsx';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';

/** A compact list row for an active alert. */
export function AlertRow({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const isActual = alert.status === 'Actual';
  const status = alert.status.toLowerCase();
  return (
    <li class={`row${isActual ? '' : ` ${status}`}${alert.status === 'Exercise' ? ' striped' : ''}`}>
      <span class={isActual ? `sev-${alert.severity.toLowerCase()}` : undefined}>
        <Icon name={severityIcon(alert.severity, alert.status)} />
      </span>
      <div>
        <h3>
          {!isActual && <span class={`status status-${status}`}>{t.status[alert.status]}</span>}
          <a href={`/alerts/${alert.id}`}>{formatAlertTitle({ ...alert, status: 'Actual' }, t)}</a>
        </h3>
        {alert.shaking !== undefined && <p>{summariseEarthquake(alert, now.value, t, locale)}</p>}
        {!needsAcknowledgement(alert) ? (
          <p>{describeAlertState(alert, t, userLocale.value)}</p>
        ) : (
          alert.shaking === undefined && <p>{describeEvidence(alert, t, locale)}</p>
        )}
      </div>
      <time dateTime={alert.raised_at}>{formatDateTime(Date.parse(alert.raised_at), userLocale.value, nowMs())}</time>
    </li>
  );
}
