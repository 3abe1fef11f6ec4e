import { publicPageSettingsApi } from '../../contracts/api/endpoints/public-page-settings.ts';
import { TEMPERATURE_UNITS } from '../../core/telemetry/value-unit.ts';
import { callApi } from '../api/api.ts';
import { useApi } from '../api/use-api.ts';
import { reloadAllResources } from '../api/use-resource.ts';
import { SelectField } from '../components/form.tsx';
import { unitSymbol } from '../format/measures.ts';
import { chartTexts } from '../i18n/charts.ts';
import { showErrorToast } from './toast.tsx';

/** The installation's temperature unit. A unit that was chosen for one value takes precedence. */
export function TemperatureUnitField() {
  const t = chartTexts.value;
  const settings = useApi(publicPageSettingsApi.get).data.value;
  const choose = async (chosen: string): Promise<void> => {
    const body = { temperature_unit: TEMPERATURE_UNITS.find((unit) => unit === chosen) ?? null };
    await callApi(publicPageSettingsApi.change, { body }).catch(showErrorToast);
    reloadAllResources();
  };
  return (
    <SelectField
      label={t.temperature}
      value={settings?.temperature_unit ?? ''}
      disabled={settings === undefined}
      options={[['', t.asSent], ...TEMPERATURE_UNITS.map((unit) => [unit, unitSymbol(unit)] as const)]}
      onValueChange={(chosen) => void choose(chosen)}
    />
  );
}
