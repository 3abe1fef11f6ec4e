/** Which zones a device is in. `zone` is an alias of `zones`, and `device` one of any row with a `position` and a `site`. */

/** SQL condition: the zone is the device's site. */
export const deviceAtSiteSql = (zone = 'z', device = 'd'): string =>
  `(${zone}.is_site AND ${zone}.name = ${device}.site)`;

/** SQL condition: the zone's area covers the device, or the zone is its site. */
export const deviceInZoneSql = (zone = 'z', device = 'd'): string =>
  `(ST_Covers(${zone}.area, ${device}.position::geometry) OR ${deviceAtSiteSql(zone, device)})`;

/** SQL expression: the ids of the device's zones, including its site, in the order of their bytes. */
export const deviceZonesSql = (device = 'd'): string =>
  `ARRAY(SELECT z.id FROM zones z WHERE ${deviceInZoneSql('z', device)} ORDER BY z.id COLLATE "C")`;

/** SQL expression: the id of the device's site; null if no site has the name in its `site`. */
export const deviceSiteIdSql = (device = 'd'): string =>
  `(SELECT own_site.id FROM zones own_site WHERE ${deviceAtSiteSql('own_site', device)})`;
