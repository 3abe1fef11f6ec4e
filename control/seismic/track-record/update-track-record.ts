/** Reads the catalogue, and grades the last month again. It only reads alerts. Older entries change only if they are wrong. */
import type { Pool } from 'pg';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { TrackRecordEntry } from '../../../core/track-record/entry.ts';
import { judge, MONTH_MS, originMs } from '../../../core/track-record/judge.ts';
import { pWaveArrivalMs } from '../../../core/track-record/match-alerts.ts';
import { toIsoTime } from '../../../core/track-record/place-result.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { unixMsSql } from '../../alerting/alerts/stored-alert.ts';
import { listNamedPlaces } from '../../alerting/places/list-places.ts';
import { loadActiveRules } from '../../alerting/rules/active-rules.ts';
import type { DataCentreClients } from '../data-centres/data-centre-clients.ts';
import { loadCatalogueEvents, storeCatalogueProblem } from './catalogue-copy.ts';
import { CatalogueReader, type Region } from './catalogue-reader.ts';
import { explainStoredMiss } from './explain-stored-miss.ts';
import { followCatalogue } from './follow-catalogue.ts';
import { LEFT_OUT_AT_SQL, loadLeftOut } from './left-out-row.ts';
import { loadRaisedAlerts } from './load-alerts.ts';
import { recheckFalseAlerts } from './recheck-false-alerts.ts';
import { loadTrackRecordState } from './settings.ts';
import { MARKED_ENTRY_SQL, storeCorrections } from './stored-entries.ts';

const READ_WITHIN_MS = 50_000;
const MARGIN_KM = 300;
const MAX_RADIUS_KM = 1000;
/** How long after the P wave arrives an alert may take to be raised and stored. */
const ALERT_WITHIN_MS = 120_000;
/** After this, no late readings change the cause of a miss. */
const CAUSE_FINAL_MS = 3_600_000;
/** A trigger needs this much data before an earthquake, and a warning comes within this much after it. */
const BACKTEST_MARGIN_MS = 90_000;

export async function updateTrackRecord(
  database: Pool,
  clients: DataCentreClients,
  stop: AbortSignal,
  nowMs = Date.now(),
) {
  const region = await findRegion(database);
  const before = await loadTrackRecordState(database);
  const { catalogue } = before.settings;
  const from = new Date(nowMs - MONTH_MS);
  if (catalogue !== null && region === undefined) {
    await storeCatalogueProblem(database, catalogue.url, 'it is not asked until you name a place');
  } else if (catalogue !== null && region !== undefined) {
    const signal = AbortSignal.any([stop, AbortSignal.timeout(READ_WITHIN_MS)]);
    const reader = new CatalogueReader(clients.of(catalogue.url), catalogue.url, region, signal);
    await followCatalogue(database, reader, before, nowMs);
    await recheckFalseAlerts(database, reader, catalogue.name, from);
  }
  const rows = await gradeAlerts(database, region, from, nowMs);
  await inTransaction(database, async (client) => {
    await client.query('LOCK TABLE track_record IN EXCLUSIVE MODE');
    await storeCorrections(client);
    // A revision or a new id must not make a second notice.
    await client.query(
      `WITH old AS (DELETE FROM track_record WHERE at >= $1 AND at < ${LEFT_OUT_AT_SQL} RETURNING *)
       INSERT INTO track_record SELECT new.at, (entry#>>'{alert,id}')::uuid, ${MARKED_ENTRY_SQL}, "isCounted", EXISTS (
         SELECT FROM old WHERE is_told AND old.entry->'outcome' = new.entry->'outcome'
           AND abs(extract(epoch FROM old.at - new.at)) <= 20)
       FROM (SELECT *, (entry->>'at')::timestamptz AS at FROM jsonb_to_recordset($2) AS r(entry jsonb, "isCounted" boolean)) new
       WHERE new.at >= $1`,
      [from, JSON.stringify(rows)],
    );
  });
}

async function gradeAlerts(database: Pool, region: Region | undefined, from: Date, nowMs: number) {
  const { settings, readMs } = await loadTrackRecordState(database);
  const events = (await loadCatalogueEvents(database)).map(({ event }) => event);
  const alerts = await loadRaisedAlerts(database, `a.status = 'Actual' AND a.raised_at >= $2`, [
    new Date(+from - 86_400_000),
  ]);
  const places = await listNamedPlaces(database, SYSTEM_ACTOR);
  const { entries: unusable } = await loadLeftOut(database);
  const catalogue = { source: settings.catalogue?.name ?? '', events, unusable, readMs: readMs ?? 0 };
  const { entries, unwarned } = judge(alerts, catalogue, places);
  const rows = entries.map((entry) => ({ entry, isCounted: true }));
  if (region === undefined || unwarned.length === 0) return rows;

  const quorums = (await loadActiveRules(database)).filter((rule) => rule.kind === 'quorum');
  const rule = quorums.find((each) => each.status === 'Actual' && isEarthquakeRule(each));
  const {
    rows: [{ sinceMs = null } = {}],
  } = await database.query<{ sinceMs?: number | null }>(
    `SELECT ${unixMsSql('min(created_at)')} AS "sinceMs" FROM rules
     WHERE kind = 'quorum' AND enabled AND definition ? 'wave' AND coalesce(definition->>'status', 'Actual') = 'Actual'`,
  );
  const stored = await database.query<{ entry: TrackRecordEntry }>('SELECT entry FROM track_record WHERE at >= $1', [
    from,
  ]);
  const causes = new Map(stored.rows.map(({ entry }) => [entry.at, entry.cause]));
  for (const { event, entry: miss, alert } of unwarned) {
    // A past alert warned nobody, but its report is that of this earthquake.
    const { id, shaking } = alert?.earthquake ?? {};
    const entry = { ...miss, alert: id ? { id, magnitude: shaking?.magnitude ?? null, withdrawn: false } : null };
    const [atMs, arrivalMs] = [originMs(event), pWaveArrivalMs(event.origin, region)];
    const feltKm = entry.official?.felt_km ?? 0;
    const isFelt = feltKm > 0 && distanceM(event.origin, region) / 1000 <= feltKm + region.radiusKm;
    if (!isFelt || atMs < +from || nowMs < arrivalMs + ALERT_WITHIN_MS) continue;
    if (entry.places.length === 0 || atMs < (sinceMs ?? Infinity)) {
      rows.push({ entry, isCounted: false });
      continue;
    }
    const known = alert === undefined && nowMs - atMs > CAUSE_FINAL_MS ? causes.get(entry.at) : undefined;
    const cause =
      known ?? (await explainStoredMiss(database, event, rule, { alerts, wasFoundLate: alert !== undefined }));
    const period = { from: toIsoTime(atMs - BACKTEST_MARGIN_MS), to: toIsoTime(arrivalMs + BACKTEST_MARGIN_MS) };
    // A backtest replays readings as they arrived, so it would find nothing in late ones.
    const backtest = rule && cause !== 'late' ? { rule: rule.id, ...period } : undefined;
    rows.push({ entry: { ...entry, cause, backtest }, isCounted: true });
  }
  return rows;
}

/** Around the first named place, or else a station. The centre is rounded, because the catalogue's server sees it. */
async function findRegion(database: Pool): Promise<Region | undefined> {
  const { rows } = await database.query<Position>(
    `SELECT ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM (
       SELECT position, rank FROM places UNION ALL
       SELECT position, NULL FROM devices d WHERE status = 'Actual' AND NOT disabled AND position IS NOT NULL
         AND EXISTS (SELECT FROM metrics m WHERE m.device_id = d.id AND m.name IN ('acc_z', 'vel_z'))) points ORDER BY rank`,
  );
  const centre = rows[0] && { lat: Math.round(rows[0].lat), lon: Math.round(rows[0].lon) };
  if (centre === undefined) return undefined;
  const spreadM = rows.reduce((most, each) => Math.max(most, distanceM(centre, each)), 0);
  return { ...centre, radiusKm: Math.min(MAX_RADIUS_KM, MARGIN_KM + 100 * Math.ceil(spreadM / 100_000)) };
}
