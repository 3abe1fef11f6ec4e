/**
 * Entries of release 0.5.0 may have a wrong match, and the upgrade lists their alerts in `doubted_alerts`. They are corrected
 * whenever they are read, until the next update stores the correction. An earlier release that does so only marks them.
 *
 * Remove in 0.9.0 every write of `MARK`, but keep reading it: 0.7.0 and 0.6.0 check every entry again that lacks it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import { correctEntries, type Correction } from '../../../core/track-record/correct-entries.ts';
import type { TrackRecordEntry } from '../../../core/track-record/entry.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import { loadRaisedAlerts } from './load-alerts.ts';

type Database = Pick<Pool, 'query'>;

const MARK = 'shaking_checked';
export const MARKED_ENTRY_SQL = `entry || '{"${MARK}": true}'`;
/** Marks a false alert that has had its last check against the catalogue. */
const RECHECK_MARK = 'catalogue_rechecked';
const ENTRY_SQL = `entry - '${MARK}' - '${RECHECK_MARK}'`;
const IS_UNMARKED_SQL = `alert_id IS NOT NULL AND NOT entry ? '${MARK}'
  AND entry->>'outcome' IN ('hit', 'duplicate', 'miss', 'false-alert')`;
const IS_DOUBTED_SQL = `${IS_UNMARKED_SQL} AND alert_id IN (TABLE doubted_alerts)`;
/** An earthquake's waves have passed every station by then. */
const AROUND_SQL = `interval '2 hours'`;

async function findCorrection(database: Database, doubted: readonly string[]): Promise<Correction> {
  if (doubted.length === 0) return { removed: [], added: [] };
  const { rows } = await database.query<{ entry: TrackRecordEntry }>(
    `SELECT ${ENTRY_SQL} AS entry FROM track_record r WHERE EXISTS (
       SELECT FROM track_record WHERE alert_id = ANY($1) AND at BETWEEN r.at - ${AROUND_SQL} AND r.at + ${AROUND_SQL})`,
    [doubted],
  );
  const stored = rows.map(({ entry }) => entry);
  const alerts = await loadRaisedAlerts(database, 'a.id = ANY($2)', [stored.flatMap(({ alert }) => alert?.id ?? [])]);
  return correctEntries(new Set(doubted), stored, alerts, await listNamedPlaces(database, SYSTEM_ACTOR));
}

/** In no order. @param condition on `track_record` */
export async function readEntries(database: Database, condition: string, values: unknown[]) {
  const { rows } = await database.query<{ entry: TrackRecordEntry; doubted: string | null }>(
    `SELECT ${ENTRY_SQL} AS entry, CASE WHEN ${IS_DOUBTED_SQL} THEN alert_id END AS doubted
     FROM track_record WHERE ${condition}`,
    values,
  );
  const { removed, added } = await findCorrection(
    database,
    rows.flatMap(({ doubted }) => doubted ?? []),
  );
  const isKept = (entry: TrackRecordEntry): boolean => !removed.some((other) => isDeepStrictEqual(entry, other));
  return [...rows.map(({ entry }) => entry).filter(isKept), ...added];
}

/** @param session a transaction that has locked `track_record` */
export async function storeCorrections(session: Database): Promise<void> {
  const { rows } = await session.query<{ id: string }>(
    `SELECT alert_id AS id FROM track_record WHERE ${IS_DOUBTED_SQL}`,
  );
  await session.query('DELETE FROM doubted_alerts');
  if (rows.length === 0) return;
  const { removed, added } = await findCorrection(
    session,
    rows.map(({ id }) => id),
  );
  // Their reports measured the places at the time of another earthquake's S wave.
  await session.query(
    `WITH wrong AS (DELETE FROM track_record WHERE ${ENTRY_SQL} IN (SELECT jsonb_array_elements($1)) RETURNING alert_id)
     DELETE FROM alert_tallies WHERE alert_id IN (TABLE wrong) AND name LIKE 'measured|%'`,
    [JSON.stringify(removed)],
  );
  await session.query(
    `INSERT INTO track_record SELECT (entry->>'at')::timestamptz, (entry#>>'{alert,id}')::uuid, entry, true, false
     FROM jsonb_array_elements($1) entry`,
    [JSON.stringify(added)],
  );
  await session.query(`UPDATE track_record SET entry = ${MARKED_ENTRY_SQL} WHERE ${IS_UNMARKED_SQL}`);
}

/** Newest first. */
export async function listUncheckedFalseAlerts(database: Database, before: Date, limit: number) {
  const { rows } = await database.query<{ alertId: string; entry: TrackRecordEntry }>(
    `SELECT alert_id AS "alertId", ${ENTRY_SQL} AS entry FROM track_record
     WHERE at < $1 AND entry->>'outcome' = 'false-alert' AND NOT entry ? '${RECHECK_MARK}' ORDER BY at DESC LIMIT $2`,
    [before, limit],
  );
  return rows;
}

/** Replaces a false alert. If that has become a hit, its earthquake is no longer a miss. */
export async function storeRecheckedAlert(session: Database, alertId: string, entry: TrackRecordEntry): Promise<void> {
  await session.query(
    `WITH missed AS (DELETE FROM track_record WHERE alert_id IS NULL AND entry#>>'{official,id}' = $4)
     UPDATE track_record SET at = $2, entry = $3 WHERE alert_id = $1 AND entry->>'outcome' = 'false-alert'`,
    [alertId, entry.at, { ...entry, [MARK]: true, [RECHECK_MARK]: true }, entry.official?.id],
  );
}
