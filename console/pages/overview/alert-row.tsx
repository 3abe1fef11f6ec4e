import type { Alert } from '../../../contracts/api/alerts.ts';
import { now, nowMs } from '../../api/clock.ts';
import { formatMoment } from '../../format/times.ts';
import { proofOf, titleOf } from '../../components/alert-words.ts';
import { needsSomebody, whoIsOnIt } from '../../components/band.tsx';
import { summaryOf } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { reader, texts } from '../../i18n/texts.ts';

/** A compact list row for an active alert. */
export function AlertRow({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  const { locale } = reader.value;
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
          <a href={`/alerts/${alert.id}`}>{titleOf({ ...alert, status: 'Actual' }, t)}</a>
        </h3>
        {alert.shaking !== undefined && <p>{summaryOf(alert, now.value, t, locale)}</p>}
        {!needsSomebody(alert) ? (
          <p>{whoIsOnIt(alert, t, reader.value)}</p>
        ) : (
          alert.shaking === undefined && <p>{proofOf(alert, t, locale)}</p>
        )}
      </div>
      <time dateTime={alert.raised_at}>{formatMoment(Date.parse(alert.raised_at), reader.value, nowMs())}</time>
    </li>
  );
}
