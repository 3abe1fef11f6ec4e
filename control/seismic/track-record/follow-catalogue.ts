/** Keeps the stored copy of the catalogue up to date. */
import type { Pool } from 'pg';
import type { EventListing } from '../../../core/seismic-formats/read-event-text.ts';
import { describeUnusableEntries, isCutOff } from '../../../core/seismic-formats/unusable-entry.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { MONTH_MS } from '../../../core/track-record/judge.ts';
import { chooseLookups, reviseCatalogue, type CatalogueRead } from '../../../core/track-record/revise-catalogue.ts';
import { originPeriodOf } from '../../../core/track-record/unusable-entries.ts';
import { loadCatalogueEvents, storeCatalogueProblem, storeCatalogueUpdate } from './catalogue-copy.ts';
import { CatalogueError, type CatalogueReader } from './catalogue-reader.ts';
import { loadLeftOut, type LeftOut } from './left-out-row.ts';
import { queryEarthquakes } from './query-earthquakes.ts';
import type { TrackRecordState } from './settings.ts';

const RECENT_MS = 2 * DAY_MS;
/** The catalogue's clock may be ahead. */
const CLOCK_MARGIN_MS = 60_000;
/** Each unmatched alert costs extra requests, and the update must finish within its timeout. */
const MAX_UNMATCHED_ALERTS = 20;

const EMPTY = 'it lists no earthquake in the last 30 days. Check that it covers your region';
const CUT_OFF = 'its reply was cut off, so entries may be missing. No alert becomes false until a reply is whole';
const CONSEQUENCE = 'An alert near such an entry is never called false, and a miss may go uncounted';

/** A failure is recorded as the problem, and changes nothing else. */
export async function followCatalogue(
  database: Pool,
  reader: CatalogueReader,
  state: TrackRecordState,
  nowMs: number,
): Promise<void> {
  try {
    await updateCopy(database, reader, state, nowMs);
  } catch (error) {
    if (!(error instanceof CatalogueError)) throw error;
    await storeCatalogueProblem(database, reader.url, error.message);
  }
}

async function updateCopy(database: Pool, reader: CatalogueReader, state: TrackRecordState, nowMs: number) {
  const before = await loadLeftOut(database);
  const lastMonthReadMs = before.readMs === state.readMs ? state.monthReadMs : null;
  const listed = await readPeriod(reader, nowMs - (lastMonthReadMs ?? 0) >= DAY_MS, nowMs);
  const read = await searchAroundAlerts(database, reader, listed);
  const known = await loadCatalogueEvents(database);
  const lookups = await lookUpAll(reader, chooseLookups(known, read));
  const { unusable, ...changes } = reviseCatalogue({ known, unusable: before.entries }, read, lookups, reader.region);

  const isReplyCutOff = read.unusable.some(isCutOff);
  // Only a whole reply shows that an alert is not listed.
  const isWhole = read.earthquakes.length > 0 && !isReplyCutOff;
  const readMs = isWhole ? nowMs : state.readMs;
  const monthReadMs = isWhole && read.isMonth ? nowMs : lastMonthReadMs;
  const entries = unusable.filter(({ timeMs = nowMs }) => timeMs >= nowMs - MONTH_MS - DAY_MS);
  const leftOut = { entries, isCutOff: isReplyCutOff, readMs };
  const problem = describeProblem(read, leftOut);
  await storeCatalogueUpdate(database, reader.url, { ...changes, leftOut, problem, readMs, monthReadMs }, nowMs);
}

/** If the last days are empty, the month shows whether the catalogue covers the region at all. */
async function readPeriod(reader: CatalogueReader, isMonth: boolean, nowMs: number): Promise<CatalogueRead> {
  const fromMs = nowMs - (isMonth ? MONTH_MS : RECENT_MS);
  const listing = await reader.list({ fromMs, toMs: nowMs + CLOCK_MARGIN_MS });
  if (!isMonth && listing.earthquakes.length === 0) return await readPeriod(reader, true, nowMs);
  return { ...listing, fromMs, isMonth };
}

async function searchAroundAlerts(database: Pool, reader: CatalogueReader, read: CatalogueRead) {
  const unmatched = await queryEarthquakes(
    database,
    `a.status = 'Actual' AND NOT a.past AND a.raised_at >= $2 AND NOT EXISTS (
       SELECT FROM track_record WHERE alert_id = a.id AND entry->>'outcome' IN ('hit', 'duplicate'))
     ORDER BY a.raised_at DESC LIMIT $3`,
    [new Date(read.fromMs), MAX_UNMATCHED_ALERTS],
  );
  let listing: EventListing = read;
  for (const { raisedMs } of unmatched) {
    if (originPeriodOf(raisedMs).fromMs >= read.fromMs) listing = await reader.addHiddenEntries(listing, raisedMs);
  }
  return { ...read, ...listing };
}

async function lookUpAll(reader: CatalogueReader, ids: readonly string[]): Promise<Map<string, EventListing>> {
  const replies = new Map<string, EventListing>();
  for (const id of ids) {
    const reply = await reader.lookUp(id);
    if (reply !== undefined) replies.set(id, reply);
  }
  return replies;
}

function describeProblem(read: CatalogueRead, leftOut: LeftOut): string | null {
  const problems: string[] = [];
  if (leftOut.isCutOff) problems.push(CUT_OFF);
  if (leftOut.entries.length > 0) problems.push(`Telltale ${describeUnusableEntries(leftOut.entries)}`, CONSEQUENCE);
  if (problems.length > 0) return problems.join('. ');
  return read.earthquakes.length === 0 ? EMPTY : null;
}
