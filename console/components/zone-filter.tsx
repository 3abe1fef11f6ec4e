import { zonesSchema } from '../../contracts/api/zones-and-rules.ts';
import { callApi } from '../api/api.ts';
import { useResource } from '../api/use-resource.ts';
import { setQuery } from '../app/router.ts';
import { texts } from '../i18n/texts.ts';

/** Filters a list by zone, through the `zone` query parameter. Hidden if there are no zones. */
export function ZoneFilter({ zone }: { readonly zone: string | undefined }) {
  const t = texts.value.alerts;
  const zones = useResource('zones', (signal) => callApi(zonesSchema, '/v1/zones?limit=1000', { signal }));
  const items = zones.data.value?.items ?? [];
  if (items.length === 0) return null;
  return (
    <select
      class="select"
      aria-label={t.zone}
      value={zone ?? ''}
      onChange={(event) => setQuery({ zone: event.currentTarget.value, pages: undefined })}
    >
      <option value="">{t.allZones}</option>
      {items.map(({ id, name }) => (
        <option key={id} value={id}>
          {name}
        </option>
      ))}
    </select>
  );
}
