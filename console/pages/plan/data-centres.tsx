import { KNOWN_DATA_CENTRES, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Checkbox, TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { planTexts } from '../../i18n/plan.ts';

interface DataCentresProps {
  readonly from: AsyncResource<{ items: DataCentre[] }>;
  readonly onSaved: () => void;
}

export function DataCentres({ from, onSaved }: DataCentresProps) {
  const t = planTexts.value;
  const chosen = from.data.value?.items;
  if (chosen === undefined) return null;
  const isAdmin = hasGlobalRole('admin');
  const set = async (centre: DataCentre, isOn: boolean): Promise<void> => {
    const body = { items: [...chosen.filter(({ url }) => url !== centre.url), ...(isOn ? [centre] : [])] };
    from.mutate(() => body);
    await callApi(dataCentresApi.set, { body }).finally(from.reload);
    onSaved();
  };
  const add = (form: FormData): Promise<void> => {
    const url = getFormText(form, 'url');
    const seedlink = getFormText(form, 'seedlink') || null;
    return set({ name: new URL(url).host.slice(0, 60), url, seedlink, stations: true, catalogue: true }, true);
  };
  const all = new Map([...KNOWN_DATA_CENTRES, ...chosen].map((centre) => [centre.url, centre]));
  return (
    <div class="toolbar">
      {[...all.values()].map((centre) => (
        <Checkbox
          key={centre.url}
          label={centre.stations ? centre.name : t.catalogue(centre.name)}
          checked={chosen.includes(centre)}
          disabled={!isAdmin}
          onToggle={(isOn) => void withErrorToast(set)(centre, isOn)}
        />
      ))}
      {isAdmin && (
        <ConfirmButton label={t.other} title={t.other} submitLabel={t.addCentre} onSubmit={add}>
          <TextField label={t.address} name="url" type="url" required />
          <TextField label={t.seedlink} name="seedlink" />
        </ConfirmButton>
      )}
    </div>
  );
}
