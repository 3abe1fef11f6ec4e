import { STORAGE_SAMPLE_INTERVAL_S } from '../../../control/system/retention/storage-growth.ts';
import type { DatabaseStore } from '../../../control/stores.ts';

/** Records the database size, unless another worker has just done so. */
export async function recordDatabaseSize({ database }: DatabaseStore, demoCapMinutes: number): Promise<void> {
  // Deleted rows are reusable only after a vacuum, so the demo levels off somewhat later than its cap.
  await database.query(
    `INSERT INTO storage_samples (time, bytes, demo_filling)
     SELECT now(), pg_database_size(current_database()),
            EXISTS (SELECT FROM demo WHERE state = 'installed' AND started_at > now() - make_interval(mins => 2 * $1::int))
              OR EXISTS (SELECT FROM demo WHERE state <> 'installed' AND state_changed_at > now() - make_interval(secs => $2))
     WHERE NOT EXISTS (SELECT FROM storage_samples WHERE time > now() - make_interval(secs => $2) / 2)
     ON CONFLICT DO NOTHING`,
    [demoCapMinutes, STORAGE_SAMPLE_INTERVAL_S],
  );
}
