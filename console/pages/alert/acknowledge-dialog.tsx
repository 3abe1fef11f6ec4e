import { alertSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { callApi } from '../../api/api.ts';
import { navigate } from '../../app/router.ts';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

interface Props {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
}

/** Opened by a notification's acknowledge link. It asks for confirmation, because email scanners open links too. */
export function AcknowledgeDialog({ alert, onAlertChange }: Props) {
  const t = texts.value;
  const dropHash = (): void => navigate(location.pathname + location.search, 'replace');
  const acknowledge = async (): Promise<void> => {
    const acknowledged = await callApi(alertSchema, `/v1/alerts/${alert.id}/acknowledgement`, {
      method: 'PUT',
      body: {},
    });
    dropHash();
    onAlertChange(acknowledged);
  };
  return (
    <Dialog
      title={t.alert.acknowledgeTitle(formatAlertTitle(alert, t))}
      hint={t.alert.acknowledgeHint}
      submitLabel={t.alert.acknowledge}
      onSubmit={acknowledge}
      onClose={dropHash}
    />
  );
}
