import { isInterruptedDrill, isPublicDrill, PUBLIC_DRILL_RULE } from '../../residents/audience.ts';
import type { RouteEntry, RoutePolicy, RoutingConfig } from '../routing.ts';
import type { TrackedAlert } from '../tracked-alert.ts';

export const isDrillAlert = ({ rule, latest: { status } }: TrackedAlert): boolean => isPublicDrill({ rule, status });

export const isInterruptedDrillAlert = ({ rule, latest }: TrackedAlert): boolean =>
  isInterruptedDrill({ ...latest, rule });

interface DrillLookups {
  readonly isEarthquakeRule: (id: string) => boolean;
  readonly isDefaultChannel: (id: string) => boolean;
}

/** The route as it applies to a public drill, which stands for any earthquake rule. Undefined if it gets no drills. */
export function adaptRouteToDrill(route: RoutePolicy, lookups: DrillLookups): RoutePolicy | undefined {
  const isOptedIn = route.drills === true || route.status.includes('Exercise');
  if (!isOptedIn && (route.drills === false || !route.status.includes('Actual'))) return undefined;
  if (route.rules?.some(lookups.isEarthquakeRule) === false) return undefined;
  const channels = isOptedIn ? route.channels : route.channels.filter(lookups.isDefaultChannel);
  if (channels.length === 0) return undefined;
  return { ...route, status: ['Exercise'], rules: [PUBLIC_DRILL_RULE], channels };
}

export function toDrillRoute({ channels, isEarthquakeRule }: RoutingConfig, entry: RouteEntry): RouteEntry | undefined {
  const route = adaptRouteToDrill(entry.route, {
    isEarthquakeRule: (id) => isEarthquakeRule?.(id) === true,
    isDefaultChannel: (id) => channels.get(id)?.getsDrills === true,
  });
  return route && { ...entry, route };
}
