import { useEffect, useState } from 'preact/hooks';
import type { DemoRemoval } from '../../../contracts/api/demo.ts';
import { demoApi } from '../../../contracts/api/endpoints/demo.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { distinctRuleTitles } from '../../../core/detection/rules/rule-titles.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { demoTexts } from '../../i18n/demo.ts';
import { refreshHealth } from '../../live/health.ts';

/** Offers to remove the demo, whether or not its simulator is running. */
export function RemoveDemoRow({ state }: { readonly state: 'installed' | 'removing' }) {
  const t = demoTexts.value;
  const [preview, setPreview] = useState<DemoRemoval>();
  const [isRequested, setRequested] = useState(false);
  const isRemoving = isRequested || state === 'removing';
  // The row goes when the removal is complete. Findings about the deleted rules would stay until the next health poll.
  useEffect(() => {
    if (!isRemoving) return undefined;
    return refreshHealth;
  }, [isRemoving]);
  const remove = async (): Promise<void> => {
    await callApi(demoApi.remove);
    setRequested(true);
  };
  return (
    <>
      <div class="row exercise remove-demo">
        <Icon name="severe-o" />
        <h2 aria-live="polite">{isRemoving ? t.removing : t.installed}</h2>
        {!isRemoving && (
          <button
            class="act link"
            onClick={() => void callApi(demoApi.previewRemoval).then(setPreview, showErrorToast)}
          >
            {t.remove}
          </button>
        )}
      </div>
      {preview !== undefined && (
        <Dialog
          title={t.title}
          hint={t.hint}
          submitLabel={t.remove}
          onSubmit={remove}
          onClose={() => setPreview(undefined)}
        >
          <Preview removal={preview} />
        </Dialog>
      )}
    </>
  );
}

function Preview({ removal: { devices, rules, alerts, kept } }: { readonly removal: DemoRemoval }) {
  const t = demoTexts.value;
  const titles = distinctRuleTitles(useApi(rulesApi.list, { query: { limit: 1000 } }).data.value?.items ?? []);
  const titleOf = (id: string): string => titles.get(id) ?? id;
  return (
    <div class="demo-preview">
      <h3>{t.deleted}</h3>
      <ul>
        {devices.length > 0 && <li>{t.devices(devices.length)}</li>}
        {rules.length > 0 && <li>{t.rules(rules.map(titleOf))}</li>}
        {alerts > 0 && <li>{t.alerts(alerts)}</li>}
      </ul>
      <h3>{t.kept}</h3>
      <ul>
        <li>{t.ownData}</li>
        {kept.rules.map(({ rule, reason }) => (
          <li key={rule}>{t.keptRule[reason](titleOf(rule))}</li>
        ))}
        {kept.alerts > 0 && <li>{t.keptAlerts(kept.alerts)}</li>}
      </ul>
    </div>
  );
}
