import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { deleteAlertBatchSql } from '../../../control/system/retention/delete-alerts.ts';
import {
  RETENTION_TABLES,
  type RetentionTable,
  type RetentionDays,
} from '../../../control/system/retention/policies.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { MONTH_MS } from '../../../core/track-record/judge.ts';
import type { WorkerObservability } from '../observers.ts';

/** Short statements hold locks briefly and let a stopping worker exit promptly. */
const ROWS_PER_BATCH = 5000;
const PAUSE_MS = 100;

const deleteRowsWhere = (table: RetentionTable, condition: string): string =>
  `DELETE FROM ${table} WHERE ctid = ANY(ARRAY(
     SELECT ctid FROM ${table} t WHERE ${condition} LIMIT ${ROWS_PER_BATCH} FOR UPDATE SKIP LOCKED))`;

/** The track record grades its last month again. Without its alert, a hit would become a miss. */
const GRADED_SINCE = `now() - interval '${MONTH_MS + DAY_MS} ms'`;

/** Each statement deletes one batch older than `$1`. Child tables follow their parent. */
const STATEMENTS: Partial<Record<RetentionTable, string>> = {
  security_events: deleteRowsWhere('security_events', 'at < $1'),
  registry_requests: deleteRowsWhere('registry_requests', 'decided_at < $1'),
  refused_quarters: deleteRowsWhere('refused_quarters', 'time < $1'),
  api_visits: deleteRowsWhere('api_visits', 'time < $1'),
  api_blocks: deleteRowsWhere('api_blocks', 'least(ended_at, expires_at) < $1'),
  fleet_quarters: deleteRowsWhere('fleet_quarters', 'time < $1'),
  track_record: deleteRowsWhere('track_record', `at < least($1, ${GRADED_SINCE})`),
  detection_periods: deleteRowsWhere('detection_periods', `ends_at < least($1, ${GRADED_SINCE})`),
  storage_samples: deleteRowsWhere('storage_samples', 'time < $1'),
  drills: deleteRowsWhere('drills', 'ends_at < $1'),
  outages: deleteRowsWhere('outages', 'ended_at < $1'),
  // `ended_at` is device time: `updated_at` protects an alert that was just raised from old readings.
  alerts: deleteAlertBatchSql(
    `a.ended_at < $1 AND a.updated_at < $1
     AND NOT EXISTS (SELECT FROM deliveries d WHERE d.alert_id = a.id AND d.state = 'waiting')
     AND NOT EXISTS (SELECT FROM track_record r, track_record_settings
                     WHERE r.alert_id = a.id AND r.at >= ${GRADED_SINCE} AND catalogue ? 'url')`,
  ),
  // Keep the deliveries of active alerts: they determine who is notified when the alert ends.
  deliveries: deleteRowsWhere(
    'deliveries',
    `created_at < $1 AND state <> 'waiting' AND coalesce(done_at, created_at) < $1
     AND NOT EXISTS (SELECT FROM alerts a WHERE a.id = t.alert_id AND (a.state = 'active' OR a.updated_at >= $1))`,
  ),
};

/** Applies retention to unpartitioned tables. */
export class RowRetention {
  readonly #database: Pool;
  readonly #retentionDays: RetentionDays;
  readonly #observers: WorkerObservability;

  constructor(database: Pool, retentionDays: RetentionDays, observers: WorkerObservability) {
    this.#database = database;
    this.#retentionDays = retentionDays;
    this.#observers = observers;
  }

  async check(nowMs: number, signal: AbortSignal): Promise<void> {
    for (const table of RETENTION_TABLES) {
      const [statement, retentionDays] = [STATEMENTS[table], this.#retentionDays[table]];
      if (statement === undefined || retentionDays === undefined) continue;
      await this.#delete(table, statement, new Date(nowMs - retentionDays * DAY_MS), signal);
    }
  }

  async #delete(table: RetentionTable, statement: string, cutoff: Date, signal: AbortSignal): Promise<void> {
    let deleted = 0;
    while (!signal.aborted) {
      const rows = (await this.#database.query(statement, [cutoff])).rowCount ?? 0;
      this.#observers.metrics.rowsDeleted.inc({ table }, rows);
      if (rows === 0) break;
      deleted += rows;
      await delay(PAUSE_MS, undefined, { signal }).catch(() => undefined);
    }
    if (deleted > 0) this.#observers.log.info({ table, deleted }, 'deleted rows past their retention');
  }
}
