/** Which zones a device is in. `zone` is an alias of `zones`, and `device` one of any row with a `position` and a `site`. */

/** SQL condition: the zone is the device's site. */
export const deviceAtSiteSql = (zone = 'z', device = 'd'): string =>
  `(${zone}.is_site AND ${zone}.name = ${device}.site)`;

/** SQL condition: the zone's area covers the device. Excluding sites lets PostgreSQL use the index that omits their empty areas. */
export const deviceInAreaSql = (zone = 'z', device = 'd'): string =>
  `(NOT ${zone}.is_site AND ST_Covers(${zone}.area, ${device}.position::geometry))`;

/** SQL condition: the zone's area covers the device, or the zone is its site. */
export const deviceInZoneSql = (zone = 'z', device = 'd'): string =>
  `(${deviceInAreaSql(zone, device)} OR ${deviceAtSiteSql(zone, device)})`;

/**
 * SQL condition: the device is in one of the zones. Unlike `deviceInZoneSql`, it lets PostgreSQL hash the sites' names.
 * @param ids placeholder of the zones' ids, such as `$1`
 */
export const deviceInAnyZoneSql = (ids: string, device = 'd'): string => `(
  EXISTS (SELECT FROM zones own WHERE own.id = ANY(${ids}::text[]) AND ${deviceAtSiteSql('own', device)})
  OR EXISTS (SELECT FROM zones own WHERE own.id = ANY(${ids}::text[]) AND ${deviceInAreaSql('own', device)}))`;

/** SQL expression: the ids of the device's zones, including its site, in the order of their bytes. */
export const deviceZonesSql = (device = 'd'): string =>
  `ARRAY(SELECT z.id FROM zones z WHERE ${deviceInZoneSql('z', device)} ORDER BY z.id COLLATE "C")`;

/** SQL expression: the id of the device's site; null if no site has the name in its `site`. */
export const deviceSiteIdSql = (device = 'd'): string =>
  `(SELECT own_site.id FROM zones own_site WHERE ${deviceAtSiteSql('own_site', device)})`;
