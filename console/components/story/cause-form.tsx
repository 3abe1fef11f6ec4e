import { useState } from 'preact/hooks';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { showToast } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';
import { Form, TextField } from '../form.tsx';

const MAX_CAUSE_LENGTH = 100;

interface CauseProps {
  readonly alert: AlertDetails;
  readonly onAlertChange: (alert: Alert) => void;
}

/** Shows and edits the alert's recorded cause, which backtests display to help tune rules. */
export function CauseForm({ alert, onAlertChange }: CauseProps) {
  const t = texts.value.alertPage;
  const { id, cause } = alert;
  const [text, setText] = useState<string | undefined>(undefined);
  const saved = cause?.text ?? '';
  const mayWrite = mayCall(alertsApi.setCause) && !alert.warned_only;
  const label = cause === null ? t.cause : `${t.cause} (${t.causeBy(cause.token_name ?? cause.by)})`;
  if (!mayWrite) return cause && <p>{`${label}: ${saved}`}</p>;
  const save = async (): Promise<void> => {
    const trimmed = (text ?? saved).trim();
    const body = { text: trimmed === '' ? null : trimmed };
    onAlertChange(await callApi(alertsApi.setCause, { params: { id }, body }));
    setText(undefined);
    showToast(t.causeSaved);
  };
  return (
    <Form class="story-form" onSubmit={save}>
      <TextField
        label={label}
        placeholder={t.causeHint}
        list="causes"
        maxLength={MAX_CAUSE_LENGTH}
        value={text ?? saved}
        onValueChange={setText}
      />
      <datalist id="causes">
        {(alert.device === null ? t.causes : texts.value.excursion.causes).map((each) => (
          <option key={each} value={each} />
        ))}
      </datalist>
      <button class="btn" disabled={text === undefined || text.trim() === saved}>
        {t.causeSave}
      </button>
    </Form>
  );
}
