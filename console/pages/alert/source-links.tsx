import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { fetchApiText } from '../../api/api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { downloadFile } from '../../components/files.ts';
import { texts } from '../../i18n/texts.ts';

/** Links to the rule that raised the alert, with JSON and CAP downloads. */
export function AlertSourceLinks({ alert }: { readonly alert: AlertDetails }) {
  const t = texts.value.alertPage;
  const { id, rule } = alert;
  return (
    <p class="source">
      <span>
        {t.rule} <a href={`/rules/${encodeURIComponent(rule.id)}`}>{rule.id}</a>, {t.version(rule.version)}
      </span>
      <button class="link" onClick={() => void save(`/v1/alerts/${id}`, `alert-${id}.json`)}>
        {t.evidence}
      </button>
      {alert.past !== true && (
        <button class="link" onClick={() => void save(`/v1/alerts/${id}/cap`, `alert-${id}.xml`)}>
          {t.cap}
        </button>
      )}
      <span class="mono">{id}</span>
    </p>
  );
}

/** A plain link would not send the access token. */
async function save(path: string, name: string): Promise<void> {
  try {
    downloadFile(name, 'application/octet-stream', await fetchApiText(path));
  } catch (error) {
    showErrorToast(error);
  }
}
