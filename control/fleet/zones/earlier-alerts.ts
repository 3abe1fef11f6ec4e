import type { PoolClient } from 'pg';
import { deviceInZoneSql } from './device-in-zone.ts';

/**
 * Adds new or redrawn zones to the stored alerts that they cover, which recorded only the zones of their time. As in
 * detection, a quorum is in the zones of its triggered stations. A site gains the alerts of its devices. No alert loses a zone.
 * @returns the number of alerts that gained a zone
 */
export async function addZonesToEarlierAlerts(client: PoolClient, zoneIds: readonly string[]): Promise<number> {
  if (zoneIds.length === 0) return 0;
  const { rowCount } = await client.query(
    `WITH located AS (
       SELECT a.id, a.zones, a.position, d.site FROM alerts a LEFT JOIN devices d ON d.id = a.subject
       WHERE a.zones IS NOT NULL AND a.rule_kind IS DISTINCT FROM 'quorum'
       UNION ALL
       SELECT a.id, a.zones, d.position, d.site FROM alerts a
       CROSS JOIN LATERAL jsonb_array_elements((
         SELECT t.evidence->'readings' FROM alert_transitions t WHERE t.alert_id = a.id
         ORDER BY jsonb_array_length(t.evidence->'readings') > 0 DESC, t.version DESC LIMIT 1)) reading
       JOIN devices d ON d.id = reading->>'device'
       WHERE a.zones IS NOT NULL AND a.rule_kind = 'quorum'),
     gained AS (
       SELECT l.id, array_agg(z.id) AS zones FROM located l
       JOIN zones z ON z.id = ANY($1) AND z.id <> ALL(l.zones) AND ${deviceInZoneSql('z', 'l')}
       GROUP BY l.id),
     -- Lock in the worker's order, to avoid a deadlock over active alerts.
     locked AS (SELECT id, gained.zones FROM alerts JOIN gained USING (id) ORDER BY id FOR NO KEY UPDATE OF alerts)
     UPDATE alerts SET zones = ARRAY(SELECT DISTINCT unnest(alerts.zones || locked.zones) ORDER BY 1)
     FROM locked WHERE alerts.id = locked.id`,
    [zoneIds],
  );
  return rowCount ?? 0;
}
