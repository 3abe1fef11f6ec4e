import { zonesApi } from '../../contracts/api/endpoints/zones.ts';
import type { Zone } from '../../contracts/api/zones-and-rules.ts';
import { useApi } from '../api/use-api.ts';
import { siteTexts } from '../i18n/sites.ts';

export const ZONE_LIST_QUERY = { limit: 2000 };

/** A zone's name in a list that mixes sites and zones. */
export const zoneLabelOf = ({ name, is_site: isSite }: Zone): string =>
  isSite ? siteTexts.value.labelled(name) : name;

/** Loads the user's sites and zones. `all` has the sites first, and `words` name zones only if there are any. */
export function useZones() {
  const resource = useApi(zonesApi.list, { query: ZONE_LIST_QUERY });
  const byName = (resource.data.value?.items ?? []).toSorted((a, b) =>
    a.name.localeCompare(b.name, undefined, { numeric: true }),
  );
  const sites = byName.filter((zone) => zone.is_site);
  const areas = byName.filter((zone) => !zone.is_site);
  const { kinds } = siteTexts.value;
  const withZones = sites.length === 0 ? kinds.zones : kinds.both;
  return { resource, sites, areas, all: [...sites, ...areas], words: areas.length === 0 ? kinds.sites : withZones };
}

export type Zones = ReturnType<typeof useZones>;
