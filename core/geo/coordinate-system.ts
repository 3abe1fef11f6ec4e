import { geoJsonField } from './geojson-field.ts';

/** Advice for a file that is not in WGS 84. */
export const CONVERT_TO_WGS84_HINT =
  'export it as WGS 84 (EPSG:4326), or convert it: ogr2ogr -t_srs EPSG:4326 new.geojson old.geojson';

/** Names and codes of WGS 84, and of ETRS89 and NAD 83, which differ from it by under two metres. */
const WGS84_COMPATIBLE = /(CRS:?84h?|(?:^|EPSG:(?:[\d.]*:)?)(4326|4979|4258|4269))$/i;

/**
 * Returns an error message if the object's `crs` field (pre-RFC 7946, still written by QGIS) names an unsupported
 * system.
 */
export function explainUnsupportedCrs(input: unknown): string | undefined {
  const crs = geoJsonField(input, 'crs');
  const properties = geoJsonField(crs, 'properties');
  const name = geoJsonField(properties, 'name') ?? geoJsonField(properties, 'code');
  const isLabel = typeof name === 'string' || typeof name === 'number';
  if (crs === undefined || (isLabel && WGS84_COMPATIBLE.test(String(name)))) return undefined;
  const [, code] = /EPSG:(?:[\d.]*:)?(\d+)$/i.exec(String(name)) ?? [];
  const system = code === undefined ? JSON.stringify(name ?? crs) : `EPSG:${code}`;
  return `its coordinates are in another system, ${system}: ${CONVERT_TO_WGS84_HINT}`;
}
