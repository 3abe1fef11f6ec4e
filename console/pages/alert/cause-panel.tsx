import { useState } from 'preact/hooks';
import { alertSchema, type Alert, type AlertDetails } from '../../../contracts/api/alerts.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';

const MAX_CAUSE_LENGTH = 100;

interface CauseProps {
  readonly alert: AlertDetails;
  readonly show: (alert: Alert) => void;
}

/** Shows and edits the alert's recorded cause, which backtests display to help tune rules. */
export function CausePanel({ alert, show }: CauseProps) {
  const t = texts.value.one;
  const { id, cause } = alert;
  const [text, setText] = useState<string | undefined>(undefined);
  const saved = cause?.text ?? '';
  const mayWrite = currentUser.value?.role !== 'viewer' && !alert.warned_only;
  if (!mayWrite && cause === null) return null;
  const save = async (): Promise<void> => {
    const trimmed = (text ?? saved).trim();
    try {
      const body = { text: trimmed === '' ? null : trimmed };
      show(await callApi(alertSchema, `/v1/alerts/${encodeURIComponent(id)}/cause`, { method: 'PUT', body }));
      setText(undefined);
      showToast(t.causeSaved);
    } catch (error) {
      showErrorToast(error);
    }
  };
  return (
    <section class="panel" aria-labelledby="cause">
      <header>
        <h2 id="cause">{t.cause}</h2>
        {cause !== null && <span class="end">{t.causeBy(cause.by)}</span>}
      </header>
      <div class="body talk">
        {mayWrite ? (
          <form
            onSubmit={(event) => {
              event.preventDefault();
              void save();
            }}
          >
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
              {t.causes.map((each) => (
                <option key={each} value={each} />
              ))}
            </datalist>
            <button class="btn" disabled={text === undefined || text.trim() === saved}>
              {t.causeSave}
            </button>
          </form>
        ) : (
          <p>{saved}</p>
        )}
      </div>
    </section>
  );
}
