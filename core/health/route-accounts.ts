import { zonesNeededByAccount, type RoutedFleet } from '../notifications/recipient-zones.ts';
import type { RouteEntry } from '../notifications/routing.ts';
import type { Finding } from './finding.ts';

type Zones = readonly string[] | null;

/** An enabled account that was, or may have been, made for an address in a route. */
export interface RouteAccount {
  readonly handle: string;
  readonly zones: Zones;
  readonly followsRoutes: boolean;
}

const exceeds = (zones: Zones, others: Zones): boolean =>
  others !== null && (zones === null || zones.some((zone) => !others.includes(zone)));

/**
 * Compares the accounts' zones with those that their routes need. An account that follows its routes differs after
 * devices have left a site, or if one has no site, because only an admin takes access away or gives all of it.
 */
export function checkRouteAccounts(
  accounts: readonly RouteAccount[],
  routes: readonly RouteEntry[],
  fleet: RoutedFleet,
): Finding[] {
  if (!fleet.hasZones) return [];
  const compared = accounts.map((each) => ({ ...each, needed: zonesNeededByAccount(each.handle, routes, fleet) }));
  const narrow = compared.filter(({ followsRoutes, zones, needed }) => followsRoutes && exceeds(needed, zones));
  const wide = compared.filter(({ zones, needed }) => exceeds(zones, needed));
  const factsOf = (found: readonly RouteAccount[]) => ({ handles: found.map(({ handle }) => handle) });
  return [
    ...(narrow.length > 0 ? [{ code: 'accounts-lack-sites', level: 'problem', facts: factsOf(narrow) } as const] : []),
    ...(wide.length > 0 ? [{ code: 'accounts-exceed-routes', level: 'warning', facts: factsOf(wide) } as const] : []),
  ];
}
