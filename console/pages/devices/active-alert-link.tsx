import type { DeviceOverview } from '../../../contracts/api/devices.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';

export function ActiveAlertLink({ alert }: { readonly alert: NonNullable<DeviceOverview['alert']> }) {
  const t = texts.value;
  const { id, headline, severity, status } = alert;
  return (
    <a class="alert-mark" href={`/alerts/${id}`}>
      {status === 'Actual' ? (
        <span class={`sev sev-${severity.toLowerCase()}`}>
          <Icon name={severityIcon(severity)} />
          {t.severity[severity]}
        </span>
      ) : (
        <span class={`status status-${status.toLowerCase()}`}>{t.status[status]}</span>
      )}{' '}
      {headline}
    </a>
  );
}
