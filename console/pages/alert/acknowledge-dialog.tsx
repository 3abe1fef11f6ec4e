import { alertSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { ask } from '../../api/api.ts';
import { go } from '../../app/router.ts';
import { titleOf } from '../../components/alert-words.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

interface Props {
  readonly alert: Alert;
  readonly show: (alert: Alert) => void;
}

/** Opened by a notification's acknowledge link. It asks for confirmation, because email scanners open links too. */
export function AcknowledgeDialog({ alert, show }: Props) {
  const t = texts.value;
  const dropHash = (): void => go(location.pathname + location.search, 'replace');
  const acknowledge = async (): Promise<void> => {
    const acknowledged = await ask(alertSchema, `/v1/alerts/${alert.id}/acknowledgement`, { method: 'PUT', body: {} });
    dropHash();
    show(acknowledged);
  };
  return (
    <Dialog
      title={t.alert.takeQuestion(titleOf(alert, t))}
      hint={t.alert.takeHint}
      action={t.alert.take}
      run={acknowledge}
      closed={dropHash}
    />
  );
}
