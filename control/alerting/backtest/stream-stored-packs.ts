import type { CapStatus } from '../../../core/alerts/alert.ts';
import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { parseZoneAreas } from '../../../core/detection/engine/rule-index.ts';
import type { ZoneArea } from '../../../core/geo/zone-area.ts';
import { withVoidsCutOff } from '../../../core/records/voids.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import type { NamedSeries, SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import type { ReadingHistoryFilter } from './history-filter.ts';
import { loadHistoricalReadings, type StoredPack } from './history-packs.ts';
import {
  MAX_FUTURE_SKEW_US,
  MAX_LIVE_AGE_US,
  PeriodHistory,
  type OverflowListener,
  type ReplayPeriod,
} from './period-history.ts';
import type { ProbeOffset } from '../../../core/records/calibration.ts';
import { DEVICE_OFFSETS_SQL } from '../../fleet/calibrations/list-calibrations.ts';
import { deviceZonesSql } from '../../fleet/zones/device-in-zone.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';
import { loadRestarts } from '../../fleet/meters/restarts.ts';

/** The window is halved after returning more than `MANY_ROWS` and doubled after fewer than `FEW_ROWS`. */
const MANY_ROWS = 50_000;
const FEW_ROWS = 5000;
const FIRST_WINDOW_US = 60_000_000;
const MAX_WINDOW_US = 3_600_000_000;
const MIN_WINDOW_US = 1_000_000;

export interface BacktestFleet {
  readonly devices: readonly ReplayDevice[];
  readonly areas: ReadonlyMap<string, ZoneArea>;
  /** Number of devices without a position, which quorum rules cannot use. */
  readonly withoutPosition: number;
}

/** Loads the devices and zones visible to the actor, in their current state: the registry keeps no history. */
export async function loadBacktestFleet({ database }: DatabaseStore, { zones: own }: Actor): Promise<BacktestFleet> {
  const devices = await database.query<{
    id: string;
    site: string | null;
    owner: string | null;
    status: CapStatus;
    tags: string[];
    isMobile: boolean;
    lat: number | null;
    lon: number | null;
    zones: string[];
    calibrations: ProbeOffset[] | null;
  }>(
    `SELECT id, site, owner, status, tags, class = 'mobile' AS "isMobile", ${DEVICE_OFFSETS_SQL} AS calibrations,
             ST_Y(position::geometry) AS lat, ST_X(position::geometry) AS lon,
             ${deviceZonesSql()} AS zones
      FROM devices d WHERE ${deviceVisibleSql('$1')}`,
    [own],
  );
  const restarts = await loadRestarts(
    database,
    devices.rows.map(({ id }) => id),
  );
  const zones = await database.query<{ id: string; area: unknown }>(
    'SELECT id, ST_AsGeoJSON(area)::json AS area FROM zones WHERE NOT is_site',
  );
  return {
    devices: devices.rows.map(({ id, lat, lon, calibrations, ...device }) => ({
      device: id,
      ...device,
      ...(calibrations && { calibrations }),
      ...(restarts.has(id) && { restarts: restarts.get(id) }),
      position: lat === null || lon === null ? undefined : { lat, lon },
    })),
    areas: parseZoneAreas(zones.rows.map(({ id, area }) => [id, area])),
    withoutPosition: devices.rows.filter(({ lat }) => lat === null).length,
  };
}

/** Lists the series that match the filter, of the devices that the actor may see. The replay adds their offsets. */
export async function listHistorySeries(
  { database }: DatabaseStore,
  { zones }: Actor,
  { metrics, positions, devices }: ReadingHistoryFilter,
): Promise<SeriesAs<'kept'>[]> {
  const { rows } = await database.query<NamedSeries>(
    `SELECT m.device_id AS device, m.metric_id AS "metricId", m.name, m.unit FROM metrics m
     WHERE (m.name = ANY($1) OR ($2 AND m.unit IN ('lat', 'lon'))) AND ($4::text[] IS NULL OR m.device_id = ANY($4))
       AND ($3::text[] IS NULL OR EXISTS (SELECT 1 FROM devices d WHERE d.id = m.device_id AND ${deviceVisibleSql('$3')}))`,
    [metrics, positions, zones, devices ?? null],
  );
  return (await loadSeriesAs(database, rows, 'kept')).map(withVoidsCutOff);
}

/** Streams the readings of a period (see period-history.ts) as the packs they arrived in, in arrival order. */
export async function* streamStoredPacks(
  stores: DatabaseStore,
  actor: Actor,
  period: ReplayPeriod,
  filter: ReadingHistoryFilter,
  onOverflow?: OverflowListener,
): AsyncGenerator<StoredPack> {
  const history = new PeriodHistory(await listHistorySeries(stores, actor, filter), period, filter, onOverflow);
  await history.loadEarlier(stores.database);
  let widthUs = FIRST_WINDOW_US;
  let atUs = history.startUs;
  while (atUs < period.toUs) {
    const endUs = Math.min(period.toUs, atUs + widthUs);
    const fromUs = atUs - MAX_LIVE_AGE_US;
    const arrived = await loadHistoricalReadings(stores.database, history.series, {
      fromUs,
      toUs: endUs + MAX_FUTURE_SKEW_US,
      arrival: { fromUs: atUs, toUs: endUs },
    });
    // What arrived later, and is too old for the window of its arrival.
    const uploaded = await loadHistoricalReadings(stores.database, history.series, {
      fromUs,
      toUs: endUs === period.toUs ? endUs : endUs - MAX_LIVE_AGE_US,
      arrival: { fromUs: endUs },
    });
    const rows = [...arrived, ...uploaded];
    for (const row of rows) history.add(row);
    yield* history.takeArrivedBefore(endUs);
    if (rows.length > MANY_ROWS) widthUs = Math.max(MIN_WINDOW_US, Math.round(widthUs / 2));
    else if (rows.length < FEW_ROWS) widthUs = Math.min(MAX_WINDOW_US, widthUs * 2);
    atUs = endUs;
  }
  yield* history.takeArrivedBefore(Infinity);
}
