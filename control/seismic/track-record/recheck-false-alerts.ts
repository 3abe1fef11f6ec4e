/**
 * Checks each false alert against the catalogue once more, after it has left the month that is graded again. Release 0.5
 * stores a false alert where it has dropped the earthquake's entry.
 */
import type { Pool } from 'pg';
import type { EventListing } from '../../../core/seismic-formats/read-event-text.ts';
import { isCutOff } from '../../../core/seismic-formats/unusable-entry.ts';
import type { TrackRecordEntry } from '../../../core/track-record/entry.ts';
import { judge } from '../../../core/track-record/judge.ts';
import { knownPartOf, mayHaveTriggered } from '../../../core/track-record/unusable-entries.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import { CatalogueError, type CatalogueReader } from './catalogue-reader.ts';
import { loadRaisedAlerts } from './load-alerts.ts';
import { listUncheckedFalseAlerts, storeRecheckedAlert } from './stored-entries.ts';

const MAX_PER_UPDATE = 3;
/** An earthquake's waves have passed every station by then. */
const AROUND_MS = 2 * 3_600_000;

/** Whatever cannot be checked now is left for the next update. */
export async function recheckFalseAlerts(database: Pool, reader: CatalogueReader, source: string, before: Date) {
  for (const { alertId, entry } of await listUncheckedFalseAlerts(database, before, MAX_PER_UPDATE)) {
    const listing = await listAround(reader, Date.parse(entry.at));
    if (listing === undefined || listing.unusable.some(isCutOff)) return;
    const regraded = await gradeAgain(database, entry, listing, source);
    const graded = regraded ?? gradeWithoutAlert(entry, listing, reader);
    await inTransaction(database, (session) => storeRecheckedAlert(session, alertId, graded));
  }
}

async function listAround(reader: CatalogueReader, alertMs: number): Promise<EventListing | undefined> {
  try {
    const listing = await reader.list({ fromMs: alertMs - AROUND_MS, toMs: alertMs + AROUND_MS });
    return await reader.addHiddenEntries(listing, alertMs);
  } catch (error) {
    if (error instanceof CatalogueError) return undefined;
    throw error;
  }
}

/** Undefined if retention has deleted the alert. */
async function gradeAgain(database: Pool, stored: TrackRecordEntry, listing: EventListing, source: string) {
  const atMs = Date.parse(stored.at);
  const alerts = await loadRaisedAlerts(database, `a.status = 'Actual' AND a.raised_at BETWEEN $2 AND $3`, [
    new Date(atMs - AROUND_MS),
    new Date(atMs + AROUND_MS),
  ]);
  const catalogue = { source, events: listing.earthquakes, unusable: listing.unusable, readMs: 0 };
  const { entries } = judge(alerts, catalogue, await listNamedPlaces(database, SYSTEM_ACTOR));
  const entry = entries.find(({ alert }) => alert?.id === stored.alert?.id);
  // This catalogue has no read time, so `not-checked` means that no earthquake matched.
  return entry?.outcome === 'not-checked' ? stored : entry;
}

/** The region's centre stands in for the stations, which is too coarse for a match. */
function gradeWithoutAlert(stored: TrackRecordEntry, listing: EventListing, { region }: CatalogueReader) {
  const vote = { position: region, ms: Date.parse(stored.at) };
  const candidates = [...listing.earthquakes.map(knownPartOf), ...listing.unusable];
  const hasPossibleMatch = candidates.some((candidate) => mayHaveTriggered(candidate, vote));
  return hasPossibleMatch ? { ...stored, outcome: 'unconfirmed' as const } : stored;
}
