/** What the platform itself records for the track record and the reports. */
import type { Pool } from 'pg';

/** Lets one process update the record every five minutes, or every minute for half an hour after an alert. */
export async function claimTrackRecordUpdate(database: Pool): Promise<boolean> {
  // An upsert would lock the row even if it is not due, which is a write, and wakes the polls that wait for one.
  const { rowCount } = await database.query(
    `WITH created AS (INSERT INTO track_record_settings (claimed_at) VALUES (now()) ON CONFLICT DO NOTHING RETURNING 1),
       renewed AS (
         UPDATE track_record_settings SET claimed_at = now() WHERE claimed_at NOT BETWEEN now() - CASE WHEN EXISTS (
           SELECT FROM alerts WHERE raised_at > now() - interval '30 min' AND rule_kind = 'quorum' AND status = 'Actual'
         ) THEN interval '1 min' ELSE interval '5 min' END AND now() + interval '1 min' RETURNING 1)
     SELECT FROM created UNION ALL SELECT FROM renewed`,
  );
  return rowCount === 1;
}

/** A stored value only ever rises. */
export async function storeTallies(
  database: Pool,
  tallies: readonly { readonly alertId: string; readonly name: string; readonly value: number }[],
): Promise<void> {
  await database.query(
    `INSERT INTO alert_tallies SELECT * FROM jsonb_to_recordset($1) AS r("alertId" uuid, name text, value float8)
     ON CONFLICT (alert_id, name) DO UPDATE SET value = excluded.value WHERE excluded.value > alert_tallies.value`,
    [JSON.stringify(tallies)],
  );
}

export async function storeDetectionPeriod(database: Pool, startMs: number, endMs: number): Promise<void> {
  await database.query(
    `INSERT INTO detection_periods VALUES ($1, $2)
     ON CONFLICT (starts_at) DO UPDATE SET ends_at = $2 WHERE detection_periods.ends_at < $2`,
    [new Date(startMs), new Date(endMs)],
  );
}
