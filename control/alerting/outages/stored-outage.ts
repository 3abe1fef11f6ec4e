/** The copy of outages in PostgreSQL, which outlives the records in Redis. */
import type { PoolClient } from 'pg';
import type { FoundOutage } from '../../../core/health/outage.ts';
import { unixMsSql } from '../alerts/stored-alert.ts';

/**
 * SQL expression for the id of the outage that groups an alert, or null. A silence that began during an earlier outage
 * belongs to the later one.
 * @param alert alias of the `alerts` table
 */
export const outageOfAlertSql = (alert = 'a'): string => `(
  SELECT od.outage_id FROM outage_devices od JOIN outages ou ON ou.id = od.outage_id
  WHERE ${alert}.rule_kind = 'absence' AND od.device_id = ${alert}.subject AND ou.cause <> 'telltale'
    AND ${alert}.raised_at BETWEEN od.silent_since AND coalesce(od.back_at, 'infinity')
    AND (od.release_at IS NULL OR od.release_at >= coalesce(${alert}.ended_at, now()))
    AND NOT EXISTS (SELECT FROM alert_transitions ot
      WHERE ot.alert_id = ${alert}.id AND ot.version = 1 AND ot.evidence ? 'still_reporting')
  ORDER BY ou.began_at DESC LIMIT 1)`;

/** SQL expression for the outage `o` as an `Outage`, with only the members in the zones `$1`. */
export const OUTAGE_JSON_SQL = `json_strip_nulls(json_build_object(
  'id', o.id, 'cause', o.cause, 'beganMs', ${unixMsSql('o.began_at')},
  'subject', CASE WHEN o.subject IS NOT NULL THEN json_build_object('id', o.subject, 'name', o.subject_name) END,
  'recoveredMs', ${unixMsSql('o.recovered_at')}, 'endedMs', ${unixMsSql('o.ended_at')},
  'members', (SELECT coalesce(json_agg(json_build_object(
      'device', d.id, 'name', coalesce(d.name, d.id), 'zones', m.zones, 'silentSinceMs', ${unixMsSql('m.silent_since')},
      'backMs', ${unixMsSql('m.back_at')}, 'releaseMs', ${unixMsSql('m.release_at')}, 'isUnwatched', m.is_unwatched)), '[]')
    FROM outage_devices m JOIN devices d ON d.id = m.device_id
    WHERE m.outage_id = o.id AND ($1::text[] IS NULL OR m.zones && $1))))`;

const timestampSql = (ms: string): string => `to_timestamp(${ms}::float8 / 1000)`;

/** Stores everything but the acknowledgements, which their authors store. */
export async function storeOutage(client: PoolClient, outage: FoundOutage): Promise<void> {
  const { id, cause, subject, beganMs, recoveredMs, endedMs, members } = outage;
  await client.query(
    `INSERT INTO outages (id, cause, subject, subject_name, began_at, recovered_at, ended_at)
     VALUES ($1, $2, $3, $4, ${timestampSql('$5')}, ${timestampSql('$6')}, ${timestampSql('$7')})
     ON CONFLICT (id) DO UPDATE SET (cause, subject, subject_name, began_at, recovered_at, ended_at) =
       (excluded.cause, excluded.subject, excluded.subject_name, excluded.began_at, excluded.recovered_at, excluded.ended_at)`,
    [id, cause, subject?.id, subject?.name, beganMs, recoveredMs, endedMs],
  );
  await client.query('DELETE FROM outage_devices WHERE outage_id = $1', [id]);
  await client.query(
    `INSERT INTO outage_devices (outage_id, device_id, zones, silent_since, back_at, release_at, is_unwatched)
     SELECT $1, d.id, m.zones, ${timestampSql('"silentSinceMs"')}, ${timestampSql('"backMs"')}, ${timestampSql('"releaseMs"')},
       "isUnwatched" IS TRUE
     FROM json_to_recordset($2) AS m (device text, zones text[], "silentSinceMs" float8, "backMs" float8,
       "releaseMs" float8, "isUnwatched" boolean) JOIN devices d ON d.id = m.device`,
    [id, JSON.stringify(members)],
  );
}

/** Ends the outages that Redis has lost, and releases their members. */
export async function endLostOutages(client: PoolClient, knownIds: readonly string[]): Promise<void> {
  await client.query(
    `WITH lost AS (UPDATE outages SET ended_at = now() WHERE ended_at IS NULL AND id <> ALL($1) RETURNING id)
     UPDATE outage_devices SET release_at = least(release_at, now()) WHERE outage_id IN (TABLE lost)`,
    [knownIds],
  );
}
