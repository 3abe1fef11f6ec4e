import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { drillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { limitsApi, rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { useApi } from '../../api/use-api.ts';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { useZones } from '../../components/use-zones.ts';

const FIRST_PAGE = { query: { limit: 1000 } };

/** The present names of audit subjects such as `rule:too-warm`. What is deleted, or beyond a first page, has none. */
export function useSubjectNames(): ReadonlyMap<string, string | null> {
  const rules = useApi(rulesApi.list, FIRST_PAGE).data.value?.items ?? [];
  const limits = useApi(limitsApi.list, FIRST_PAGE).data.value?.items ?? [];
  const named = {
    device: useApi(devicesApi.list, FIRST_PAGE).data.value?.items ?? [],
    channel: useApi(channelsApi.list, FIRST_PAGE).data.value?.items ?? [],
    route: useApi(routesApi.list, FIRST_PAGE).data.value?.items ?? [],
    drill: useApi(drillsApi.list, FIRST_PAGE).data.value?.items ?? [],
    place: useApi(placesApi.listNamed).data.value?.items ?? [],
    zone: useZones().all,
    rule: rules.map(({ id, headline }) => ({ id, name: ruleTitleOf(headline) })),
  };
  const names = new Map(
    Object.entries(named).flatMap(([kind, items]) => items.map(({ id, name }) => [`${kind}:${id}`, name] as const)),
  );
  // A limit shares its title with its exceptions.
  for (const { rule, site, device } of limits) {
    const target = device === null ? names.get(`zone:${site}`) : (names.get(`device:${device}`) ?? device);
    if (target) names.set(`rule:${rule}`, `${names.get(`rule:${rule}`) ?? rule} · ${target}`);
  }
  return names;
}
