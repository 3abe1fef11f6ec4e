/** Keeps a copy of the catalogue's recent earthquakes, through revisions, changed ids and deletions. */
import type { Pool } from 'pg';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import {
  describeBadLines,
  readEventText,
  type ListedEarthquake,
} from '../../../core/seismic-formats/read-event-text.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { isSameEarthquake, MONTH_MS, originMs, REGION_M } from '../../../core/track-record/judge.ts';
import { minMagnitudeAt } from '../../../core/track-record/match-alerts.ts';
import type { FdsnClient } from '../../../platform/fdsn/fdsn-client.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { fdsnTime } from '../past-earthquakes/download-earthquake.ts';
import { loadTrackRecordState, type TrackRecordState } from './settings.ts';

/** A circle around the named places and stations, with a margin. */
export interface Region extends Position {
  readonly radiusKm: number;
}

const MIN_MAGNITUDE = { region: 2, world: 4 };
const MAX_LOOKUPS = 10;
const EMPTY = 'it lists no earthquake in the last 30 days. Check that it covers your region';

class CatalogueError extends Error {}

export const loadCatalogueEvents = async (database: Pool) =>
  (await database.query<{ event: ListedEarthquake; absences: number }>('SELECT event, absences FROM catalogue_events'))
    .rows;

/** A failure or an empty catalogue is recorded as the problem, and changes nothing else. */
export async function followCatalogue(
  database: Pool,
  client: FdsnClient,
  { settings, monthReadMs }: TrackRecordState,
  {
    region,
    nowMs,
    signal,
  }: { readonly region: Region | undefined; readonly nowMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const ask = async (query: Readonly<Record<string, string | number>>, emptyStatuses: readonly number[] = []) => {
    const options = { maxBytes: 20e6, signal, pausesMs: [1000], emptyStatuses };
    const reply = await client.query('event', { ...query, format: 'text' }, options);
    const read = reply.ok ? readEventText(reply.value.toString()) : reply;
    if (!read.ok) throw new CatalogueError(`${reply.ok ? 'its reply ' : ''}${read.error}`);
    return read.value;
  };
  const readFrom = async (fromMs: number, around: Region) => {
    const period = { starttime: fdsnTime(fromMs * 1000), endtime: fdsnTime((nowMs + 60_000) * 1000) };
    const replies = [await ask({ ...period, minmagnitude: MIN_MAGNITUDE.world })];
    for (const box of boxesAround(around, around.radiusKm))
      replies.push(await ask({ ...period, ...box, minmagnitude: MIN_MAGNITUDE.region }));
    return {
      fromMs,
      listed: new Map(replies.flatMap(({ earthquakes }) => earthquakes.map((event) => [event.id, event]))),
      gone: new Set(replies.flatMap(({ dismissed }) => dismissed)),
      badLines: replies.flatMap(({ badLines }) => badLines),
    };
  };
  /** Stores nothing if another catalogue has been chosen meanwhile. */
  const save = (statements: readonly (readonly [string, ...unknown[]])[]) =>
    inTransaction(database, async (session) => {
      await session.query('LOCK TABLE track_record_settings IN EXCLUSIVE MODE');
      if ((await loadTrackRecordState(session)).settings.catalogue?.url !== settings.catalogue?.url) return;
      for (const [sql, ...values] of statements) await session.query(sql, values);
    });

  try {
    if (region === undefined) throw new CatalogueError('it is not asked until you name a place');
    const days = nowMs - (monthReadMs ?? 0) < DAY_MS ? await readFrom(nowMs - 2 * DAY_MS, region) : undefined;
    const { fromMs, listed, gone, badLines } = days?.listed.size ? days : await readFrom(nowMs - MONTH_MS, region);
    const known = await loadCatalogueEvents(database);
    const isEmpty = listed.size === 0;
    const knownIds = new Set(known.map(({ event }) => event.id));
    const fresh = [...listed.values()].filter(({ id }) => !knownIds.has(id));
    const absent = known.filter(
      ({ event }) => originMs(event) > fromMs + 60_000 && !listed.has(event.id) && !gone.has(event.id),
    );
    for (const { event } of absent)
      if (fresh.some((other) => isSameEarthquake(event, other, 20, 200))) gone.add(event.id);
    const doubtful = absent.filter(({ event, absences }) => absences > 0 && !gone.has(event.id));
    for (const { event } of doubtful.sort((a, b) => a.absences - b.absences).slice(0, MAX_LOOKUPS)) {
      // USGS answers 409 for a deleted event. From an empty catalogue, a mere lack proves nothing.
      const reply = await ask({ eventid: event.id }, [404, 409]).catch(() => undefined);
      if (reply === undefined || reply.badLines.length > 0 || (isEmpty && reply.dismissed.length === 0)) continue;
      const [current] = reply.earthquakes.length === 1 ? reply.earthquakes : [];
      if (current !== undefined) listed.set(current.id, current);
      if (current?.id !== event.id) gone.add(event.id);
    }
    const relevant = [...listed.values()].filter(({ id, origin, magnitude }) => {
      const awayM = distanceM(origin, region);
      const isRelevant = awayM <= REGION_M || magnitude >= minMagnitudeAt(awayM / 1000 - region.radiusKm);
      if (!isRelevant) gone.add(id);
      return isRelevant;
    });
    const problem = badLines.length > 0 ? describeBadLines(badLines) : isEmpty ? EMPTY : null;
    const [now, isMonth] = [new Date(nowMs), fromMs === nowMs - MONTH_MS];
    await save([
      ['UPDATE catalogue_events SET absences = absences + 1 WHERE id = ANY($1)', absent.map(({ event }) => event.id)],
      [
        `INSERT INTO catalogue_events (id, at, event)
         SELECT e->>'id', to_timestamp((e#>>'{origin,time_us}')::float8 / 1e6), e FROM jsonb_array_elements($1) e
         ON CONFLICT (id) DO UPDATE SET at = excluded.at, event = excluded.event, absences = 0
         WHERE catalogue_events.event <> excluded.event OR catalogue_events.absences > 0`,
        JSON.stringify(relevant),
      ],
      ['DELETE FROM catalogue_events WHERE id = ANY($1) OR at < $2', [...gone], new Date(nowMs - 2 * MONTH_MS)],
      [
        'UPDATE track_record_settings SET problem = $1, read_at = coalesce($2, read_at), month_read_at = coalesce($3, month_read_at)',
        problem,
        isEmpty ? null : now,
        isEmpty || !isMonth ? null : now,
      ],
    ]);
  } catch (error) {
    if (!(error instanceof CatalogueError) && !signal.aborted) throw error;
    const problem = error instanceof CatalogueError ? error.message : 'it did not answer in time';
    await save([['UPDATE track_record_settings SET problem = $1', problem]]);
  }
}
