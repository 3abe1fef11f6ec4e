/** The stored copy of the catalogue. */
import type { Pool } from 'pg';
import type { ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import { MONTH_MS } from '../../../core/track-record/judge.ts';
import type { CatalogueChanges, KnownEarthquake } from '../../../core/track-record/revise-catalogue.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { storeLeftOut, type LeftOut } from './left-out-row.ts';
import { loadTrackRecordState } from './settings.ts';

type Database = Pick<Pool, 'query'>;

export interface CatalogueUpdate extends Omit<CatalogueChanges, 'unusable'> {
  readonly leftOut: LeftOut;
  readonly problem: string | null;
  readonly readMs: number | null;
  readonly monthReadMs: number | null;
}

const KEEP_MS = 2 * MONTH_MS;

const toDate = (ms: number | null): Date | null => (ms === null ? null : new Date(ms));

export async function loadCatalogueEvents(database: Database): Promise<KnownEarthquake[]> {
  return (await database.query<KnownEarthquake>('SELECT event, absences FROM catalogue_events')).rows;
}

/** Writes nothing if another catalogue has been chosen meanwhile. */
async function whileFollowed(database: Pool, url: string, write: (session: Database) => Promise<unknown>) {
  await inTransaction(database, async (session) => {
    await session.query('LOCK TABLE track_record_settings IN EXCLUSIVE MODE');
    const { settings } = await loadTrackRecordState(session);
    if (settings.catalogue?.url === url) await write(session);
  });
}

export async function storeCatalogueProblem(database: Pool, url: string, problem: string): Promise<void> {
  await whileFollowed(database, url, (session) =>
    session.query('UPDATE track_record_settings SET problem = $1', [problem]),
  );
}

async function upsertEvents(session: Database, events: readonly ListedEarthquake[]): Promise<void> {
  await session.query(
    `INSERT INTO catalogue_events (id, at, event)
     SELECT e->>'id', to_timestamp((e#>>'{origin,time_us}')::float8 / 1e6), e FROM jsonb_array_elements($1) e
     ON CONFLICT (id) DO UPDATE SET at = excluded.at, event = excluded.event, absences = 0
     WHERE catalogue_events.event <> excluded.event OR catalogue_events.absences > 0`,
    [JSON.stringify(events)],
  );
}

export async function storeCatalogueUpdate(
  database: Pool,
  url: string,
  update: CatalogueUpdate,
  nowMs: number,
): Promise<void> {
  await whileFollowed(database, url, async (session) => {
    await session.query('UPDATE catalogue_events SET absences = absences + 1 WHERE id = ANY($1)', [update.absentIds]);
    await upsertEvents(session, update.current);
    await session.query('DELETE FROM catalogue_events WHERE id = ANY($1) OR at < $2', [
      update.removedIds,
      new Date(nowMs - KEEP_MS),
    ]);
    await storeLeftOut(session, url, update.leftOut);
    await session.query('UPDATE track_record_settings SET problem = $1, read_at = $2, month_read_at = $3', [
      update.problem,
      toDate(update.readMs),
      toDate(update.monthReadMs),
    ]);
  });
}
