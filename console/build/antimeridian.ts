import type { MultiLineString, MultiPolygon, Position } from 'geojson';

/**
 * Natural Earth's topology is spherical: a line may step from 180° to −180°. Drawn on a plane, such a step crosses the whole
 * map. These functions continue longitudes beyond ±180° instead, and the tiler wraps them.
 */

export function unwrapLines({ coordinates }: MultiLineString): MultiLineString {
  return { type: 'MultiLineString', coordinates: coordinates.map(unwrap) };
}

export function unwrapPolygons({ coordinates }: MultiPolygon): MultiPolygon {
  return {
    type: 'MultiPolygon',
    coordinates: coordinates.map((rings) => rings.map((ring) => closeRing(unwrap(ring)))),
  };
}

function unwrap(line: readonly Position[]): Position[] {
  let previous = line[0]?.[0] ?? 0;
  return line.map(([lon = 0, lat = 0]) => {
    previous = lon + 360 * Math.round((previous - lon) / 360);
    return [previous, lat];
  });
}

/** A ring around a pole (Antarctica) ends 360° from its start: close it along the pole. */
function closeRing(ring: Position[]): Position[] {
  const [startLon = 0, startLat = 0] = ring[0] ?? [];
  const [endLon = 0] = ring.at(-1) ?? [];
  if (Math.abs(endLon - startLon) < 180) return ring;
  const pole = Math.sign(startLat) * 90;
  return [...ring, [endLon, pole], [startLon, pole], [startLon, startLat]];
}
