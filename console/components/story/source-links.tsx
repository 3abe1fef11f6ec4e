import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { PUBLIC_DRILL_RULE, REHEARSAL_RULES } from '../../../core/residents/audience.ts';
import { fetchApiText } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { texts } from '../../i18n/texts.ts';
import { downloadFile } from '../files.ts';
import { ruleTitleOf } from '../rule-title.ts';

const save = withErrorToast(async (text: Promise<string>, name: string) => {
  downloadFile(name, 'application/octet-stream', await text);
});

/** The rule that raised an alert, and the alert as files. */
export function SourceLinks({ alert }: { readonly alert: AlertDetails }) {
  const t = texts.value.alertPage;
  const { id, rule } = alert;
  return (
    <p class="source">
      {REHEARSAL_RULES.includes(rule.id) ? (
        <span>{publicDrillTexts.value[rule.id === PUBLIC_DRILL_RULE ? 'title' : 'exercise']}</span>
      ) : (
        <span>
          {t.rule} <a href={`/rules/${encodeURIComponent(rule.id)}`}>{ruleTitleOf(alert.headline)}</a>,{' '}
          {t.version(rule.version)}
        </span>
      )}
      <button
        class="link"
        onClick={() => void save(fetchApiText(alertsApi.get, { params: { id } }), `alert-${id}.json`)}
      >
        {t.evidence}
      </button>
      {alert.past !== true && (
        <button
          class="link"
          onClick={() => void save(fetchApiText(alertsApi.getCap, { params: { id } }), `alert-${id}.xml`)}
        >
          {t.cap}
        </button>
      )}
      {alert.shaking && hasGlobalRole('admin') && <a href={`/drills?alert=${id}`}>{publicDrillTexts.value.play}</a>}
      <span class="mono">{id}</span>
    </p>
  );
}
