import type { Actor } from './actor.ts';

/** Zone ids; null for all zones. */
export type ZoneScope = Actor['zones'];

/** Whether `held` includes all of `wanted`. */
export const coversZones = (held: ZoneScope, wanted: ZoneScope): boolean =>
  held === null || (wanted !== null && wanted.every((zone) => held.includes(zone)));

/** SQL version of `coversZones`. @param held parameter, such as `$1` */
export const coversZonesSql = (held: string, wanted: string): string =>
  `(${held}::text[] IS NULL OR coalesce(${wanted} <@ ${held}::text[], false))`;

/** SQL condition: the two share a zone, or one of them has all zones. */
export const sharesZoneSql = (held: string, other: string): string => `coalesce(${other} && ${held}::text[], true)`;

export function intersectZones(a: ZoneScope, b: ZoneScope): ZoneScope {
  if (a === null) return b;
  return b === null ? a : a.filter((zone) => b.includes(zone));
}
