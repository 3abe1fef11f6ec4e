import { alertSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { callApi } from '../../api/api.ts';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';

interface CancelDialogProps {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
  readonly onClose: () => void;
}

const MAX_REASON_LENGTH = 200;

/** Cancels an alert as a false alarm; its recipients are notified with the reason. */
export function CancelAlertDialog({ alert, onAlertChange, onClose }: CancelDialogProps) {
  const t = texts.value.alertPage;
  const cancel = async (form: FormData): Promise<void> => {
    const body = { reason: getFormText(form, 'reason') };
    onAlertChange(await callApi(alertSchema, `/v1/alerts/${alert.id}/cancellation`, { method: 'POST', body }));
  };
  return (
    <Dialog
      title={t.cancelTitle}
      hint={t.cancelHint}
      submitLabel={t.cancelConfirm}
      cancelLabel={t.keep}
      onSubmit={cancel}
      onClose={onClose}
    >
      <TextField label={t.cancelReason} name="reason" required maxLength={MAX_REASON_LENGTH} autofocus />
    </Dialog>
  );
}
