import { memberOf } from './geojson-member.ts';

/** What to do about any other than WGS 84. */
export const OTHER_SYSTEM =
  'export it as WGS 84 (EPSG:4326), or convert it: ogr2ogr -t_srs EPSG:4326 new.geojson old.geojson';

/** WGS 84 under its names and codes, and what differs from it by less than two metres: ETRS89 and NAD 83. */
const DEGREES = /(CRS:?84h?|(?:^|EPSG:(?:[\d.]*:)?)(4326|4979|4258|4269))$/i;

/** What is wrong with the coordinate system that a file names, as GeoJSON had it before RFC 7946 and QGIS still writes it. */
export function explainCoordinateSystem(input: unknown): string | undefined {
  const crs = memberOf(input, 'crs');
  const properties = memberOf(crs, 'properties');
  const name = memberOf(properties, 'name') ?? memberOf(properties, 'code');
  const isLabel = typeof name === 'string' || typeof name === 'number';
  if (crs === undefined || (isLabel && DEGREES.test(String(name)))) return undefined;
  const [, code] = /EPSG:(?:[\d.]*:)?(\d+)$/i.exec(String(name)) ?? [];
  const system = code === undefined ? JSON.stringify(name ?? crs) : `EPSG:${code}`;
  return `its coordinates are in another system, ${system}: ${OTHER_SYSTEM}`;
}
