import type { Position } from '../geo/position.ts';
import { zoneAreaSchema } from '../geo/zone-area.ts';
import { ZoneOutline } from '../geo/zone-outline.ts';
import { WARNING_INTENSITY } from '../seismology/intensity.ts';
import { intensityInArea, ringsOfMagnitude, type Shaking } from '../seismology/shaking.ts';

const MAGNITUDE = 7;
const MAX_EPICENTRES = 16;

type Zone = { readonly area: unknown };
const outlines = new WeakMap<Zone, ZoneOutline | undefined>();

function outlineOf(zone: Zone): ZoneOutline | undefined {
  if (!outlines.has(zone)) {
    const area = zoneAreaSchema.safeParse(zone.area).data;
    outlines.set(zone, area && new ZoneOutline(area));
  }
  return outlines.get(zone);
}

/** Shaking of a hypothetical M7 anywhere in the network, to check routes for zones without sensors. */
export function strongEarthquakeShaking(
  stations: readonly { readonly position: Position }[],
  zones: ReadonlyMap<string, Zone>,
): Shaking {
  const rings = ringsOfMagnitude(MAGNITUDE);
  const step = Math.ceil(stations.length / MAX_EPICENTRES);
  const warned = stations
    .filter((_, index) => index % step === 0)
    .map(({ position: { lat, lon } }) => ({ lat, lon, rings }));
  const reachM = rings.at(-1)?.radius_m;
  const warnedZones = [...zones]
    .map(([id, zone]) => ({
      zone: id,
      intensity: intensityInArea(warned, (centre) => outlineOf(zone)?.distanceM(centre, reachM) ?? Infinity),
    }))
    .filter(({ intensity }) => intensity >= WARNING_INTENSITY);
  return { sites: [], warned, warned_zones: warnedZones, s_wave_m_s: 0 };
}
