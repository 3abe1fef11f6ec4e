/** Who was warned of one earthquake or drill, and how early. */
import type { Pool } from 'pg';
import { z } from 'zod';
import type { EarthquakeReport } from '../../../contracts/api/track-record.ts';
import { REHEARSAL_RULES } from '../../../core/residents/audience.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityAt, type ShakingFootprint } from '../../../core/seismology/shaking.ts';
import {
  comparePlace,
  originOfOfficial,
  sWaveArrivalMs,
  toIsoTime,
  type Comparison,
} from '../../../core/track-record/place-result.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { storeTallies } from '../../../platform/postgres/track-record-store.ts';
import { readRecentTallies } from '../../../platform/redis/tallies.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { toApiNearbyPlace } from '../../alerting/places/alert-places.ts';
import { listNamedPlaces, toApiPlace } from '../../alerting/places/list-places.ts';
import type { Stores } from '../../stores.ts';
import { loadRaisedAlerts } from '../track-record/load-alerts.ts';
import { findEntries } from '../track-record/read-track-record.ts';
import { loadTrackRecordState } from '../track-record/settings.ts';
import { AFTER_S_WAVE_MS, measurePlace } from './measure-place.ts';
import { measurementName, toApiMeasurement } from './stored-measurements.ts';

type Tallies = ReadonlyMap<string, number>;

const REDIS_WAIT_MS = 1000;
/** Readings that are this late no longer change a measurement, which is then stored. */
const MEASURED_AFTER_MS = 300_000;

/** For callers with access to all zones. Undefined unless the alert is an earthquake's. */
export async function readEarthquakeReport(stores: Stores, id: string): Promise<EarthquakeReport | undefined> {
  const { database } = stores;
  const [alert] = z.guid().safeParse(id).success ? await loadRaisedAlerts(database, 'a.id = $2', [id]) : [];
  if (alert === undefined) return undefined;
  const { purpose, position, origin, shaking, beganMs, raisedMs, publishedMs, end } = alert.earthquake;
  const entry = (await findEntries(database, [id])).get(id);
  const official = entry?.official ?? null;
  const comparison = {
    earthquake: alert.earthquake,
    isFalse: entry?.outcome === 'false-alert',
    official: official ? { ...official, origin: originOfOfficial(official) } : undefined,
  };
  const tallies = await loadTallies(stores, id);
  const named = await listNamedPlaces(database, SYSTEM_ACTOR);
  const { rows: versions } = await database.query<{ at: Date; warned: ShakingFootprint[] }>(
    `SELECT min(decided_at) AS at, evidence#>'{shaking,warned}' AS warned FROM alert_transitions
     WHERE alert_id = $1 AND evidence ? 'shaking' GROUP BY 2 ORDER BY 1`,
    [id],
  );
  const places = [];
  for (const place of named) {
    const name = measurementName(place);
    const sWaveMs = sWaveArrivalMs(comparison, place.position) ?? beganMs;
    const fromMs = Math.min(beganMs, Date.parse(official?.time ?? '') || Infinity);
    const measured = REHEARSAL_RULES.includes(alert.rule)
      ? 0
      : (tallies.get(name) ??
        (await measurePlace(database, place.position, Math.max(fromMs, sWaveMs - 120_000), sWaveMs)));
    if (!tallies.has(name) && Date.now() > sWaveMs + AFTER_S_WAVE_MS + MEASURED_AFTER_MS)
      await storeTallies(database, [{ alertId: id, name, value: measured }]);
    const result = comparePlace(alert.isPast ? { ...comparison, earthquake: undefined } : comparison, place);
    const levels = versions
      .map(({ at, warned }) => ({ level: intensityClass(intensityAt(warned, place.position)), at: at.toISOString() }))
      .filter(({ level }) => result.warned && level >= MIN_WARNING_INTENSITY)
      .filter(({ level }, index, all) => level > (all[index - 1]?.level ?? 0));
    places.push({
      ...toApiPlace(place),
      ...result,
      levels,
      measured: toApiMeasurement(measured),
    });
  }
  return {
    id,
    purpose,
    near: (position && toApiNearbyPlace(alert.earthquake, position, named)?.name) ?? null,
    raised_at: toIsoTime(raisedMs),
    ended_at: end === undefined ? null : toIsoTime(publishedMs),
    withdrawn: end === 'false-alarm',
    origin,
    shaking: shaking && { ...shaking, anchor: undefined, sites: [], warned: [] },
    outcome: purpose === 'actual' ? (entry?.outcome ?? 'not-checked') : null,
    official,
    places,
    counts: await summariseTallies(database, tallies, comparison),
    public: (await loadTrackRecordState(database)).settings.public,
  };
}

async function loadTallies({ database, redis }: Stores, id: string): Promise<Tallies> {
  const recent = await awaitWithTimeout(stretchable(REDIS_WAIT_MS), readRecentTallies(redis)).catch(() => undefined);
  const { rows } = await database.query<{ name: string; value: number }>(
    'SELECT name, value FROM alert_tallies WHERE alert_id = $1',
    [id],
  );
  const all = [...rows, ...(recent ?? []).filter(({ alertId }) => alertId === id)];
  return new Map(all.sort((a, b) => a.value - b.value).map(({ name, value }) => [name, value]));
}

async function summariseTallies(database: Pool, tallies: Tallies, comparison: Comparison) {
  if ([...tallies.keys()].every((name) => name.startsWith('measured|'))) return null;
  const timeOf = (name: string): string | null => (tallies.has(name) ? toIsoTime(tallies.get(name) ?? 0) : null);
  const pushes = { before: 0, after: 0, untimed: 0 };
  const channels: string[] = [];
  let pages: number | null = null;
  for (const [name, value] of tallies) {
    const [kind, first = '', lon, second] = name.split('|');
    if (kind === 'pages') pages = (pages ?? 0) + value;
    if (kind === 'siren-due') channels.push(first);
    if (kind !== 'pushes') continue;
    const arrivalMs = sWaveArrivalMs(comparison, { lat: Number(first), lon: Number(lon) });
    // By the end of its second, so that no push is counted as in time wrongly.
    pushes[arrivalMs === undefined ? 'untimed' : (Number(second) + 1) * 1000 <= arrivalMs ? 'before' : 'after'] +=
      value;
  }
  const { rows } = await database.query<{ id: string; name: string }>(
    'SELECT s.id, coalesce(c.name, s.id) AS name FROM unnest($1::text[]) s(id) LEFT JOIN channels c USING (id) ORDER BY 2',
    [channels],
  );
  return {
    sirens: rows.map(({ id, name }) => ({
      name,
      started_at: timeOf(`siren-on|${id}`),
      stopped_at: timeOf(`siren-off|${id}`),
    })),
    pushes: {
      ...pushes,
      updates: tallies.get('push-updates') ?? 0,
      failures: tallies.get('push-failures') ?? 0,
      first_at: timeOf('first-push'),
    },
    pages,
    heard: tallies.get('heard') ?? 0,
  };
}

/** Stores the measurements of recent earthquakes, which must outlive their readings. */
export async function finishReports(stores: Stores): Promise<void> {
  const { rows } = await stores.database.query<{ id: string }>(
    `SELECT id FROM alerts a WHERE rule_kind = 'quorum' AND status = 'Actual' AND EXISTS (SELECT FROM places)
       AND ended_at BETWEEN now() - interval '1 day' AND now() - interval '10 min'
       AND EXISTS (SELECT FROM alert_transitions WHERE alert_id = a.id AND evidence ? 'shaking')
       AND NOT EXISTS (SELECT FROM alert_tallies WHERE alert_id = a.id AND name LIKE 'measured|%') LIMIT 10`,
  );
  for (const { id } of rows) await readEarthquakeReport(stores, id);
}
