import { publicPageSettingsApi } from '../../../contracts/api/endpoints/public-page-settings.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { useAction } from '../../components/use-action.ts';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { publicSettingsTexts } from '../../i18n/public-settings.ts';

/** Shown in a drill's dialog while the public page is off. */
export function PageOffNotice({ onSwitched }: { readonly onSwitched: () => void }) {
  const t = publicDrillTexts.value;
  const settings = useApi(publicPageSettingsApi.get);
  const { run, isBusy, error } = useAction();
  const switchOn = async (): Promise<void> => {
    await callApi(publicPageSettingsApi.change, { body: { enabled: true } });
    onSwitched();
    settings.reload();
  };
  if (settings.data.value?.mode !== 'off') return null;
  return (
    <>
      <p>
        {t.pageOff} {settings.data.value.forced ? publicSettingsTexts.value.forced : t.switchOnHint}
      </p>
      {!settings.data.value.forced && (
        <button type="button" class="btn" disabled={isBusy} onClick={() => void run(switchOn)}>
          {t.switchOn}
        </button>
      )}
      {error && <p role="alert">{error}</p>}
    </>
  );
}
