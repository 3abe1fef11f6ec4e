import { useId } from 'preact/hooks';
import type { NamedRef } from '../../contracts/api/common.ts';
import { sitesApi } from '../../contracts/api/endpoints/sites.ts';
import { zonesApi } from '../../contracts/api/endpoints/zones.ts';
import { slugifyZoneId } from '../../core/geo/zone-name.ts';
import { callApi } from '../api/api.ts';
import { getFormText } from '../format/form-data.ts';
import { siteTexts } from '../i18n/sites.ts';
import { Dialog } from './dialog.tsx';
import { useDeviceScope } from './fleet-pickers.tsx';
import { TextField } from './form.tsx';
import { useZones, ZONE_LIST_QUERY } from './use-zones.ts';

export const MAX_SITE_NAME_LENGTH = 100;
/** Leaves room for a number in an id of 64 characters. */
const MAX_STEM_LENGTH = 58;

interface SiteDialogProps {
  /** The site to rename; without one, the dialog creates a site. */
  readonly site?: NamedRef;
  /** The name that a new site starts with. */
  readonly suggestion?: string;
  readonly onSaved: (name: string) => void;
  readonly onClose: () => void;
}

export function SiteDialog({ site, suggestion, onSaved, onClose }: SiteDialogProps) {
  const t = siteTexts.value;
  const listId = useId();
  const { sites } = useZones();
  const labels = useDeviceScope().summary?.sites?.filter(({ name }) => !sites.some((each) => each.name === name));
  const save = async (form: FormData): Promise<void> => {
    const name = getFormText(form, 'site-name').trim();
    const id = site?.id ?? (await findUnusedId(name));
    const headers = site === undefined ? { 'if-none-match': '*' } : {};
    await callApi(sitesApi.save, { params: { id }, body: { name }, headers });
    onSaved(name);
  };
  return (
    <Dialog
      title={site === undefined ? t.add : t.renameTitle(site.name)}
      submitLabel={site === undefined ? t.create : t.save}
      onSubmit={save}
      onClose={onClose}
    >
      <TextField
        label={t.name}
        hint={t.addHint}
        name="site-name"
        list={listId}
        defaultValue={site?.name ?? suggestion}
        maxLength={MAX_SITE_NAME_LENGTH}
        autocomplete="off"
        required
        autofocus
      />
      <datalist id={listId}>
        {labels?.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </Dialog>
  );
}

/** A zone or a renamed site may have the id that the name gives. */
async function findUnusedId(name: string): Promise<string> {
  const taken = new Set((await callApi(zonesApi.list, { query: ZONE_LIST_QUERY })).items.map(({ id }) => id));
  const stem = slugifyZoneId(name)?.slice(0, MAX_STEM_LENGTH) ?? 'site';
  let id = stem;
  for (let number = 2; taken.has(id); number += 1) id = `${stem}-${number}`;
  return id;
}
