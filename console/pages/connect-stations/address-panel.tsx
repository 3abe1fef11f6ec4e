import { dataCentreSchema, type DataCentre } from '../../../contracts/api/data-centres.ts';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { Form, TextField } from '../../components/form.tsx';
import { Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { getFormText } from '../../format/form-data.ts';
import { connectTexts } from '../../i18n/connect-stations.ts';

interface AddressPanelProps {
  readonly centre: DataCentre;
  readonly onSaved: () => void;
}

/** Asks for the SeedLink address of a data centre that has none. */
export function AddressPanel({ centre, onSaved }: AddressPanelProps) {
  const t = connectTexts.value;
  const { run, error } = useAction();
  const save = async (form: FormData): Promise<void> => {
    const seedlink = dataCentreSchema.shape.seedlink.safeParse(getFormText(form, 'seedlink'));
    if (!seedlink.success) throw new Error(t.badAddress);
    const stored = await callApi(dataCentresApi.list);
    const items = stored.items.map((each) => (each.url === centre.url ? { ...each, seedlink: seedlink.data } : each));
    await callApi(dataCentresApi.set, { body: { items } });
    onSaved();
  };
  return (
    <Panel title={t.addressTitle(centre.name)}>
      <Form class="body" onSubmit={(form) => void run(() => save(form))}>
        <p>{t.addressHint}</p>
        {hasGlobalRole('admin') ? (
          <>
            <TextField label={t.address} name="seedlink" required spellcheck={false} autocapitalize="none" />
            {error && <p role="alert">{error}</p>}
            <button class="btn main">{t.saveAddress}</button>
          </>
        ) : (
          <p>{t.needsAdmin}</p>
        )}
      </Form>
    </Panel>
  );
}
