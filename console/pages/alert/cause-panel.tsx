import { useState } from 'preact/hooks';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { showToast } from '../../app/toast.tsx';
import { Form } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { texts } from '../../i18n/texts.ts';

const MAX_CAUSE_LENGTH = 100;

interface CauseProps {
  readonly alert: AlertDetails;
  readonly onAlertChange: (alert: Alert) => void;
}

/** Shows and edits the alert's recorded cause, which backtests display to help tune rules. */
export function CausePanel({ alert, onAlertChange }: CauseProps) {
  const t = texts.value.alertPage;
  const { id, cause } = alert;
  const [text, setText] = useState<string | undefined>(undefined);
  const saved = cause?.text ?? '';
  const mayWrite = mayCall(alertsApi.setCause) && !alert.warned_only;
  if (!mayWrite && cause === null) return null;
  const save = async (): Promise<void> => {
    const trimmed = (text ?? saved).trim();
    const body = { text: trimmed === '' ? null : trimmed };
    onAlertChange(await callApi(alertsApi.setCause, { params: { id }, body }));
    setText(undefined);
    showToast(t.causeSaved);
  };
  return (
    <Panel id="cause" title={t.cause} aside={cause !== null && t.causeBy(cause.token_name ?? cause.by)}>
      <div class="body cause">
        {mayWrite ? (
          <Form onSubmit={save}>
            <input
              class="input"
              aria-label={t.cause}
              placeholder={t.causeHint}
              list="causes"
              maxLength={MAX_CAUSE_LENGTH}
              value={text ?? saved}
              onInput={(event) => setText(event.currentTarget.value)}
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
        ) : (
          <p>{saved}</p>
        )}
      </div>
    </Panel>
  );
}
