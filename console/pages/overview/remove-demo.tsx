import { useEffect, useState } from 'preact/hooks';
import type { DemoRemoval, DemoState } from '../../../contracts/api/demo.ts';
import { demoApi } from '../../../contracts/api/endpoints/demo.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { distinctRuleTitles } from '../../../core/detection/rules/rule-titles.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { demoTexts } from '../../i18n/demo.ts';
import { refreshHealth } from '../../live/health.ts';

/** Counts the demo as being removed from the request on, before the platform's status says so. */
export function useDemoRemoval(state: DemoState | undefined) {
  const [isRequested, setRequested] = useState(false);
  const isRemoving = state === 'removing' || (isRequested && state === 'installed');
  // Findings about the deleted rules would stay until the next health poll.
  useEffect(() => {
    if (!isRemoving) return undefined;
    return () => {
      setRequested(false);
      refreshHealth();
    };
  }, [isRemoving]);
  const remove = async (): Promise<void> => {
    await callApi(demoApi.remove);
    setRequested(true);
  };
  return { isRemoving, remove };
}

export function RemoveDemoButton({ onConfirm }: { readonly onConfirm: () => Promise<void> }) {
  const t = demoTexts.value;
  const [preview, setPreview] = useState<DemoRemoval>();
  return (
    <>
      <button class="link" onClick={() => void callApi(demoApi.previewRemoval).then(setPreview, showErrorToast)}>
        {t.remove}
      </button>
      {preview !== undefined && (
        <Dialog
          title={t.title}
          hint={t.hint}
          submitLabel={t.remove}
          onSubmit={onConfirm}
          onClose={() => setPreview(undefined)}
        >
          <Preview removal={preview} />
        </Dialog>
      )}
    </>
  );
}

function Preview({ removal: { devices, rules, sites, alerts, kept } }: { readonly removal: DemoRemoval }) {
  const t = demoTexts.value;
  const listed = useApi(rulesApi.list, { query: { limit: 1000 } }).data.value?.items;
  const titles = distinctRuleTitles(listed ?? []);
  const titleOf = (id: string): string => titles.get(id) ?? id;
  return (
    <div class="demo-preview">
      <h3>{t.deleted}</h3>
      <ul>
        {devices.length > 0 && <li>{t.devices(devices.length)}</li>}
        {rules.length > 0 && listed !== undefined && <li>{t.rules(rules.map(titleOf))}</li>}
        {sites !== undefined && <li>{t.sites(sites)}</li>}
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
