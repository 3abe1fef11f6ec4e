import type { PageOf } from '../../../contracts/api/common.ts';
import type { Site } from '../../../contracts/api/sites.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql } from '../../alerting/alerts/stored-alert.ts';
import { decodePageCursor, idCursorSchema, pageOfRows, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DeviceStores } from '../devices/presence.ts';
import { deviceAtSiteSql } from './device-in-zone.ts';

interface SiteRow extends Omit<Site, 'offline'> {
  /** Ids of the devices that are not disabled, and have sent a reading. */
  readonly enabled: readonly string[];
}

const SELECT_SITES = `
  SELECT z.id, z.name, count(d.id)::int AS devices, coalesce(sum(active.alerts), 0)::int AS alerts,
    coalesce(array_agg(d.id) FILTER (
      WHERE NOT d.disabled AND EXISTS (SELECT FROM metrics m WHERE m.device_id = d.id)), '{}') AS enabled
  FROM zones z LEFT JOIN devices d ON ${deviceAtSiteSql()} AND d.retired_at IS NULL LEFT JOIN (
    SELECT a.subject, count(*) AS alerts FROM alerts a WHERE a.state = 'active' AND ${alertVisibleSql('$1')}
    GROUP BY a.subject) active ON active.subject = d.id
  WHERE z.is_site AND ($1::text[] IS NULL OR z.id = ANY($1)) AND ($2::text IS NULL OR z.id > $2)
  GROUP BY z.id ORDER BY z.id LIMIT $3`;

/** Lists one page of the actor's sites, ordered by id. */
export async function listSites(
  { database, contacts }: DeviceStores,
  actor: Actor,
  { limit, after }: PageQuery,
): Promise<Outcome<PageOf<Site>>> {
  const cursor = decodePageCursor(idCursorSchema, after);
  if (!cursor.ok) return cursor;
  const [{ rows }, fleet] = await Promise.all([
    database.query<SiteRow>(SELECT_SITES, [actor.zones, cursor.value?.[0] ?? null, limit + 1]),
    contacts.read(),
  ]);
  const isOffline = (id: string): boolean => fleet.stateOf({ id, disabled: false }) === 'silent';
  const toSite = ({ enabled, ...site }: SiteRow): Site => ({ ...site, offline: enabled.filter(isOffline).length });
  return successResult(pageOfRows(rows, limit, { map: toSite, sortKey: ({ id }) => [id] }));
}
