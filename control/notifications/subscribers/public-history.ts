import type { Pool } from 'pg';
import { z } from 'zod';
import type { PublicStatusPage } from '../../../contracts/api/public.ts';
import { isFalseAlarmCause } from '../../../core/alerts/false-alarm.ts';
import type { Position } from '../../../core/geo/position.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../core/demo/demo-rules.ts';
import { REHEARSAL_RULES, type PublicPageMode } from '../../../core/residents/audience.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { findTownsAround } from '../../alerting/places/gazetteer.ts';
import { PlaceDirectory, listNamedPlaces, toApiTown } from '../../alerting/places/list-places.ts';
import { findPublishedMeasurements } from '../../seismic/report/stored-measurements.ts';
import { queryEarthquakes } from '../../seismic/track-record/query-earthquakes.ts';
import { findEntries, listUnwarned } from '../../seismic/track-record/read-track-record.ts';
import { loadTrackRecordState } from '../../seismic/track-record/settings.ts';
import type { DatabaseStore } from '../../stores.ts';
import { toResidentAlert, type ResidentAlert } from './public-alert.ts';
import { findEmailChannels } from './subscriptions.ts';

/** The earthquakes of a query that residents may see in this mode. */
async function selectEarthquakes(database: Pool, mode: PublicPageMode, tail: string, values: readonly unknown[]) {
  const rows = await queryEarthquakes(database, tail, values);
  if (rows.length === 0) return [];
  const named = mode === 'on' ? await listNamedPlaces(database, SYSTEM_ACTOR) : [];
  const ids = rows.map(({ transition }) => transition.alert_id);
  const entries = await findEntries(database, ids);
  const measurements = await findPublishedMeasurements(database, ids, named);
  return rows.flatMap(({ transition, definition, raisedMs, cause }): ResidentAlert | [] => {
    const alert = toResidentAlert(mode, transition, definition, named, raisedMs);
    if (alert === undefined) return [];
    const isFalseAlarm = alert.state === 'cleared' && isFalseAlarmCause(cause);
    const official = entries.get(alert.id)?.official;
    const measured = measurements.get(alert.id);
    return {
      ...alert,
      ...(isFalseAlarm && { end_cause: 'false-alarm' }),
      ...(official && { official }),
      ...(measured && { measured }),
    };
  });
}

/** Active earthquakes first, then the newest. Exercises have their own limit, so that they displace no real one. */
async function listEarthquakes(database: Pool, mode: PublicPageMode): Promise<readonly ResidentAlert[]> {
  const since = new Date(Date.now() - PUBLIC_HISTORY_WINDOW_MS);
  const recent = `a.raised_at >= $2 ORDER BY a.state = 'active' DESC, a.raised_at DESC LIMIT $3`;
  const rules = [...REHEARSAL_RULES, ...(mode === 'demo' ? [DEMO_EARTHQUAKE_RULE] : [])];
  const select = (tail: string, ...values: readonly unknown[]) => selectEarthquakes(database, mode, tail, values);
  // Such a past alert is listed among the earthquakes without a warning.
  const isMiss = `EXISTS (SELECT FROM track_record WHERE alert_id = a.id AND entry->>'outcome' = 'miss')`;
  return [
    ...(mode === 'on'
      ? await select(`a.status = 'Actual' AND NOT ${isMiss} AND ${recent}`, since, MAX_PUBLIC_ALERTS)
      : []),
    ...(await select(
      `a.status = 'Exercise' AND a.rule_id = ANY($4) AND ${recent}`,
      since,
      MAX_PUBLIC_EXERCISES,
      rules,
    )),
  ];
}

export async function findStoredEarthquake(
  database: Pool,
  mode: PublicPageMode,
  id: string,
): Promise<ResidentAlert | undefined> {
  return z.guid().safeParse(id).success ? (await selectEarthquakes(database, mode, 'a.id = $2', [id]))[0] : undefined;
}

export const DEMO_TOWN_RADIUS_M = 30_000;
const DEMO_REGION_RADIUS_M = 150_000;

/** The towns among the demo's stations come first: the page opens on the first one, where the demo must be felt. */
async function listDemoPlaces(database: Pool): Promise<PublicStatusPage['places']> {
  const { rows } = await database.query<Position>(
    `SELECT ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon FROM devices
     WHERE id IN (TABLE demo_devices) AND position IS NOT NULL`,
  );
  const towns = new Set(
    [DEMO_TOWN_RADIUS_M, DEMO_REGION_RADIUS_M].flatMap((radiusM) => findTownsAround(rows, radiusM)),
  );
  return [...towns].slice(0, MAX_PUBLIC_PLACES).map(toApiTown);
}

export const PUBLIC_HISTORY_WINDOW_MS = 30 * 86_400_000;
export const MAX_PUBLIC_ALERTS = 50;
export const MAX_PUBLIC_EXERCISES = 10;
export const MAX_PUBLIC_PLACES = 200;
const REFRESH_AFTER_MS = 3000;
/** Maximum time that a request waits for the refresh it triggered. */
const WAIT_MS = 200;

interface History extends Pick<PublicStatusPage, 'places' | 'sends_email' | 'unwarned' | 'has_track_record'> {
  readonly alerts: readonly ResidentAlert[];
  /** False before the first refresh and after a failed one. */
  readonly isComplete: boolean;
}

/** The part of the public page that comes from PostgreSQL: stale-while-revalidate, one query at a time. */
export class PublicHistoryCache {
  readonly #stores: DatabaseStore;
  readonly #mode: PublicPageMode;
  readonly #onOutage: (error: unknown) => void;
  #places = new PlaceDirectory();
  #history: History = { alerts: [], places: [], isComplete: false };
  /** Monotonic time of the next refresh; infinite while one is running. */
  #refreshAtMs = 0;
  #isFailing = false;

  /** @param onOutage called once per outage */
  constructor(stores: DatabaseStore, mode: PublicPageMode, onOutage: (error: unknown) => void) {
    this.#stores = stores;
    this.#mode = mode;
    this.#onOutage = onOutage;
  }

  /** Never rejects, and returns cached data if the database hangs. */
  async read(): Promise<History> {
    if (performance.now() >= this.#refreshAtMs) await awaitWithTimeout(stretchable(WAIT_MS), this.#refresh());
    return this.#history;
  }

  async #listPlaces(): Promise<History['places']> {
    if (this.#mode !== 'on') {
      return this.#history.places.length > 0 ? this.#history.places : await listDemoPlaces(this.#stores.database);
    }
    const listed = await this.#places.list(this.#stores, SYSTEM_ACTOR, { limit: MAX_PUBLIC_PLACES });
    const places = listed.ok ? [...listed.value.items] : [];
    // Do not cache an empty list: the first devices of a new installation should show up at once.
    if (places.every(({ named }) => named === true)) this.#places = new PlaceDirectory();
    return places;
  }

  async #readTrackRecord(): Promise<Pick<History, 'unwarned' | 'has_track_record'>> {
    if (this.#mode !== 'on') return {};
    const { database } = this.#stores;
    const { settings } = await loadTrackRecordState(database);
    const unwarned =
      settings.catalogue && (await listUnwarned(database, new Date(Date.now() - PUBLIC_HISTORY_WINDOW_MS)));
    return { unwarned: unwarned ?? undefined, has_track_record: settings.public || undefined };
  }

  async #refresh(): Promise<void> {
    this.#refreshAtMs = Infinity;
    try {
      const alerts = await listEarthquakes(this.#stores.database, this.#mode);
      const places = await this.#listPlaces();
      const sendsEmail = this.#mode === 'on' && (await findEmailChannels(this.#stores.database)).length > 0;
      this.#history = { alerts, places, sends_email: sendsEmail, ...(await this.#readTrackRecord()), isComplete: true };
    } catch (error) {
      if (!this.#isFailing) this.#onOutage(error);
      this.#history = { ...this.#history, isComplete: false };
    }
    this.#isFailing = !this.#history.isComplete;
    this.#refreshAtMs = performance.now() + REFRESH_AFTER_MS;
  }
}
