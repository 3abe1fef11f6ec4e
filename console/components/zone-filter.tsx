import { zonesApi } from '../../contracts/api/endpoints/zones.ts';
import { useApi } from '../api/use-api.ts';
import { updateQueryParams } from '../app/router.ts';
import { texts } from '../i18n/texts.ts';
import { Select, type SelectOption } from './form.tsx';

/** Filters a list by zone, through the `zone` query parameter. Hidden if there are no zones. */
export function ZoneFilter({ zone }: { readonly zone: string | undefined }) {
  const t = texts.value.alerts;
  const zones = useApi(zonesApi.list, { query: { limit: 1000 } });
  const items = zones.data.value?.items ?? [];
  if (items.length === 0) return null;
  return (
    <Select
      aria-label={t.zone}
      value={zone ?? ''}
      options={[['', t.allZones], ...items.map(({ id, name }): SelectOption => [id, name])]}
      onValueChange={(value) => updateQueryParams({ zone: value, pages: undefined })}
    />
  );
}
