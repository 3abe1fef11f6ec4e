import type { PlanBasis } from '../../../contracts/api/coverage.ts';
import { dataCentresApi } from '../../../contracts/api/endpoints/data-centres.ts';
import type { EligibleStation } from '../../../core/detection/quorum/detection-time.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { planTexts } from '../../i18n/plan.ts';
import { loadRetiredStations } from '../connect-stations/retired-stations.ts';
import { isInReach, readPlan } from './plan-text.ts';

export const ICONS = { planned: 'plus', registered: 'device', public: 'globe' } as const;

interface Station extends EligibleStation {
  readonly kind: keyof typeof ICONS;
  readonly name: string;
  readonly isMeasured?: boolean;
}

const MAX_REGISTERED = 200;

/** The plan in the URL, with the stations and past epicentres around the town. The strongest epicentre is the default. */
export function usePlan(basis: PlanBasis, town: Position | undefined) {
  const query = currentUrl.value.searchParams;
  const centre = town ?? { lat: 0, lon: 0 };
  const plan = readPlan(query, centre);
  const isSearching = query.has('public') && town !== undefined && mayCall(dataCentresApi.findStations);
  const search = useApi(dataCentresApi.findStations, { query: centre, enabled: isSearching });
  const found = search.current()?.items ?? [];
  const past = useApi(dataCentresApi.findEpicentres, { query: centre, enabled: isSearching });
  const retired = useResource(query.has('public') ? 'retired' : undefined, loadRetiredStations);
  const strongest = past.current()?.items[0];
  const listed: Station[] = [
    ...plan.planned.map((position, index) => {
      const name = planTexts.value.planned(index + 1);
      return { kind: 'planned' as const, device: name, name, site: null, owner: null, position };
    }),
    ...basis.stations
      .map((each) => ({
        ...each,
        kind: 'registered' as const,
        name: each.name ?? each.device,
        delayS: each.delay_s,
        isMeasured: true,
      }))
      .filter(({ site, position }) => isInReach(centre, position) && !found.some(({ id }) => id === site))
      .sort((a, b) => distanceM(centre, a.position) - distanceM(centre, b.position))
      .slice(0, MAX_REGISTERED),
    ...found.map(({ id, position, delay_s: delayS, delay_measured: isMeasured }) => ({
      kind: 'public' as const,
      device: id,
      name: id,
      site: id,
      owner: null,
      position: pointToPosition(position),
      delayS,
      isMeasured,
    })),
  ];
  const retiredDeviceOf = (id: string): string | undefined => {
    const isInService = basis.stations.some(({ device, site }) => id === device || id === site);
    return isInService ? undefined : retired.data.value?.get(id);
  };
  const isUsed = (id: string): boolean => !plan.without.includes(id) && retiredDeviceOf(id) === undefined;
  return {
    ...plan,
    epicentre: plan.epicentre ?? (strongest && pointToPosition(strongest.position)),
    past,
    search,
    listed,
    isUsed,
    retiredDeviceOf,
    stations: listed.filter(({ device }) => isUsed(device)),
    chosen: found.filter(({ id }) => isUsed(id)),
  };
}
