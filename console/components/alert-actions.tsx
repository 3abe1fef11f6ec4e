import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Alert } from '../../contracts/api/alerts.ts';
import { hasRole } from '../api/permissions.ts';
import { texts } from '../i18n/texts.ts';
import { acknowledgeAlert, isAcknowledgedByMe, unacknowledgeAlert, type AlertListener } from './acknowledge-alert.ts';
import { needsAcknowledgement } from './alert-banner.tsx';
import { OutageDevicesButton } from './cause-parts.tsx';
import { MuteDialog, offersMute } from './mute.tsx';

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
  const [isMuting, setMuting] = useState(false);
  return (
    <div class="actions">
      {hasRole('operator') && !alert.warned_only && needsAcknowledgement(alert) && (
        <button class="btn main" onClick={() => void acknowledgeAlert(alert, onAlertChange)}>
          {t.alert.acknowledge}
        </button>
      )}
      {alert.outage !== undefined && isAcknowledgedByMe(alert) && (
        <button class="btn" onClick={() => void unacknowledgeAlert(alert, onAlertChange)}>
          {t.alert.unacknowledge}
        </button>
      )}
      {offersMute(alert) && (
        <button class="btn" onClick={() => setMuting(true)}>
          {t.causes.mute}
        </button>
      )}
      {isMuting && <MuteDialog alert={alert} onClose={() => setMuting(false)} />}
      <OutageDevicesButton alert={alert} />
      {alert.outage === undefined && (
        <a class="btn" href={`/alerts/${alert.id}`}>
          {t.alert.details}
        </a>
      )}
      {children}
    </div>
  );
}
