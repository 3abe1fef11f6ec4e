/** The zones that an account needs to get the messages of the routes that name it. */
import type { RouteEntry } from './routing.ts';

/** Zone ids; null for all zones. */
type Zones = readonly string[] | null;
type Route = Pick<RouteEntry, 'reach'> & {
  readonly route: Pick<RouteEntry['route'], 'zones' | 'rules' | 'tags' | 'to' | 'escalation'>;
};
type DeviceSelectors = Readonly<Partial<Record<'devices' | 'zones' | 'tags', readonly string[] | undefined>>>;

export interface RoutedFleet {
  readonly hasZones: boolean;
  /** A quorum rule has no scope. */
  readonly rules: readonly { readonly id: string; readonly scope?: DeviceSelectors | null | undefined }[];
  readonly devices: readonly {
    readonly id: string;
    readonly tags: readonly string[];
    readonly zones: readonly string[];
    readonly site_id?: string | null | undefined;
  }[];
}

/** The usernames among the route's first recipients and its escalation steps. */
export const peopleNamedBy = ({ to, escalation }: Route['route']): readonly string[] => [
  ...to.people,
  ...escalation.flatMap((step) => step.to.people),
];

export const uniteZones = (lists: readonly Zones[]): Zones =>
  lists.includes(null) ? null : [...new Set(lists.flatMap((zones) => zones ?? []))].sort();

/** Disabled routes count too, so that enabling one changes nobody's access. */
export const zonesNeededByAccount = (handle: string, routes: readonly Route[], fleet: RoutedFleet): Zones =>
  uniteZones(
    routes.filter(({ route }) => peopleNamedBy(route).includes(handle)).map((each) => zonesNeededByRoute(each, fleet)),
  );

/** The route's own zones, or else those of the rules and devices that it is limited to. */
export function zonesNeededByRoute({ route, reach }: Route, fleet: RoutedFleet): Zones {
  const withinReach = (zones: Zones): Zones => zones?.filter((zone) => reach?.includes(zone) ?? true) ?? reach;
  const { zones, rules, tags } = route;
  if (zones !== undefined || !fleet.hasZones) return withinReach(zones ?? null);
  const zonesOfScope = (scope: DeviceSelectors): readonly Zones[] => {
    if ((tags ?? scope.tags ?? scope.devices) === undefined) return [withinReach(scope.zones ?? null)];
    return fleet.devices
      .filter((device) => selects(scope.devices, [device.id]) && selects(scope.tags, device.tags))
      .filter(
        (device) => selects(tags, device.tags) && selects(scope.zones, device.zones) && selects(reach, device.zones),
      )
      .map(({ site_id: site, zones: own }) => {
        // The site is enough, and an area on the map may cover other sites too.
        if (typeof site === 'string' && selects(reach, [site])) return [site];
        // Only an account for all zones gets the alerts of a device that is in none.
        return own.length === 0 ? null : withinReach(own);
      });
  };
  if (rules === undefined) return uniteZones(zonesOfScope({}));
  // Tags match no alert of a quorum.
  const named = fleet.rules.filter(({ id, scope }) => rules.includes(id) && (tags === undefined || Boolean(scope)));
  return uniteZones(named.flatMap(({ scope }) => zonesOfScope(scope ?? {})));
}

const selects = (wanted: Zones | undefined, own: readonly string[]): boolean =>
  wanted?.some((each) => own.includes(each)) ?? true;
