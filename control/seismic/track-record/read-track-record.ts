import type { Pool } from 'pg';
import type { TrackRecord } from '../../../contracts/api/track-record.ts';
import type { TrackRecordEntry } from '../../../core/track-record/entry.ts';
import { countEntries } from '../../../core/track-record/judge.ts';
import { toIsoTime } from '../../../core/track-record/place-result.ts';
import { unixMsSql } from '../../alerting/alerts/stored-alert.ts';
import { loadTrackRecordState } from './settings.ts';
import { readEntries } from './stored-entries.ts';

const MAX_ENTRIES = 200;
/** The notifier stores its periods this late, so the time since then is not yet known to be lost. */
const STORED_WITHIN_MS = 90_000;

/** For callers with access to all zones. */
export async function readTrackRecord(database: Pool, days: number, nowMs = Date.now()): Promise<TrackRecord> {
  const fromMs = nowMs - days * 86_400_000;
  const { settings, readMs, problem } = await loadTrackRecordState(database);
  const entries = await readEntries(database, 'is_counted AND at >= $1', [new Date(fromMs)]);
  entries.sort((a, b) => b.at.localeCompare(a.at));
  const periods = await database.query<{ startMs: number; endMs: number }>(
    `SELECT ${unixMsSql('starts_at')} AS "startMs", ${unixMsSql('ends_at')} AS "endMs" FROM detection_periods ORDER BY 1`,
  );
  const firstMs = Math.max(fromMs, periods.rows[0]?.startMs ?? Infinity);
  let [detectingMs, untilMs] = [0, firstMs];
  for (const { startMs, endMs } of periods.rows) {
    detectingMs += Math.max(0, endMs - Math.max(startMs, untilMs));
    untilMs = Math.max(untilMs, endMs);
  }
  const totalMs = Math.max(untilMs, nowMs - STORED_WITHIN_MS) - firstMs;
  const startMs = Math.min(firstMs, Date.parse(entries.at(-1)?.at ?? '') || Infinity);
  return {
    ...countEntries(entries),
    from: startMs === Infinity ? null : toIsoTime(startMs),
    source: settings.catalogue?.name ?? null,
    checked_at: readMs === null ? null : toIsoTime(readMs),
    detecting_share: totalMs > 0 ? Math.floor((detectingMs / totalMs) * 1e4) / 1e4 : null,
    entries: entries.slice(0, MAX_ENTRIES),
    settings,
    problem,
  };
}

/** The entries of these alerts, by id. An alert that grew with a second earthquake gets the stronger one. */
export async function findEntries(database: Pool, alertIds: readonly string[]) {
  const entries = await readEntries(database, 'alert_id = ANY($1)', [alertIds]);
  entries.sort((a, b) => (a.official?.magnitude ?? 0) - (b.official?.magnitude ?? 0));
  return new Map(entries.flatMap((entry) => (entry.alert ? [[entry.alert.id, entry] as const] : [])));
}

/** The strongest earthquakes that were felt in the region without a warning. */
export async function listUnwarned(database: Pool, since: Date) {
  const { rows } = await database.query<{ official: NonNullable<TrackRecordEntry['official']> }>(
    `SELECT entry->'official' AS official FROM track_record WHERE at >= $1 AND entry->>'outcome' = 'miss'
     ORDER BY is_counted DESC, entry#>'{official,magnitude}' DESC, at DESC LIMIT 50`,
    [since],
  );
  return rows.map(({ official }) => official);
}
