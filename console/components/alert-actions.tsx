import type { ComponentChildren } from 'preact';
import type { Alert } from '../../contracts/api/alerts.ts';
import { hasRole } from '../api/permissions.ts';
import { texts } from '../i18n/texts.ts';
import { acknowledgeAlert, type AlertListener } from './acknowledge-alert.ts';
import { needsAcknowledgement } from './alert-banner.tsx';

export function AlertActions({
  alert,
  onAlertChange,
  children,
}: {
  readonly alert: Alert;
  readonly onAlertChange: AlertListener;
  readonly children?: ComponentChildren;
}) {
  const t = texts.value;
  return (
    <div class="actions">
      {hasRole('operator') && !alert.warned_only && needsAcknowledgement(alert) && (
        <button class="btn main" onClick={() => void acknowledgeAlert(alert, undefined, onAlertChange)}>
          {t.alert.acknowledge}
        </button>
      )}
      <a class="btn" href={`/alerts/${alert.id}`}>
        {t.alert.details}
      </a>
      {children}
    </div>
  );
}
