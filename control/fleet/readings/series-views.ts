import type { Calibration } from '../../../contracts/api/calibrations.ts';
import type { VoidPeriod } from '../../../core/records/voids.ts';
import { loadWindows, type WindowRequest } from '../../../platform/postgres/readings/load-windows.ts';
import {
  unixMicrosecondsSql,
  type InView,
  type Queryable,
  type SeriesKey,
  type SeriesView,
} from '../../../platform/postgres/readings/series-query.ts';
import { SERIES_CALIBRATIONS_SQL } from '../calibrations/list-calibrations.ts';
import type { ConfiguredSeries } from '../metrics/metric-settings.ts';
import { VOID_CUTOFF_SQL } from '../voids/list-voids.ts';

type KnownSeries = SeriesKey &
  Partial<Pick<InView<ConfiguredSeries>, 'isCalibrated' | 'hasVoids' | 'offsets' | 'voids'>>;

const VOIDS_SQL = `
  SELECT device_id AS device, metric_id AS "metricId", ${unixMicrosecondsSql('from_at')} AS "fromUs",
    ${unixMicrosecondsSql('to_at')} AS "toUs", ${unixMicrosecondsSql(VOID_CUTOFF_SQL)} AS "cutoffUs"
  FROM reading_voids v WHERE device_id = ANY($1) ORDER BY from_at`;

const keyOf = ({ device, metricId }: SeriesKey): string => `${metricId} ${device}`;
const lacksOffsets = ({ isCalibrated, offsets }: KnownSeries) => isCalibrated !== false && offsets === undefined;
const lacksVoids = ({ hasVoids, voids }: KnownSeries) => hasVoids !== false && voids === undefined;

/** Prepares series for reading, in order. It needs no statement for corrections that they carry or are known not to have. */
export async function loadSeriesAs<Series extends KnownSeries, View extends SeriesView>(
  database: Queryable,
  series: readonly Series[],
  view: View,
): Promise<InView<Series, View>[]> {
  const addsOffsets = view === 'calibrated' || view === 'corrected';
  const omitsDeleted = view === 'kept' || view === 'corrected';
  const offsetsOf = addsOffsets ? await loadOffsets(database, series) : undefined;
  const voidsOf = omitsDeleted ? await loadVoids(database, series) : undefined;
  const viewed = series.map((each): KnownSeries => ({ ...each, offsets: offsetsOf?.(each), voids: voidsOf?.(each) }));
  return viewed as InView<Series, View>[];
}

/** Like `loadWindows`, in the view of rules and evidence. */
export async function loadCalibratedWindows(database: Queryable, requests: readonly WindowRequest[]) {
  const raw = await loadWindows(database, requests);
  const calibrated = await loadSeriesAs(database, raw.flat(), 'calibrated');
  return raw.map(({ length }) => calibrated.splice(0, length));
}

async function loadOffsets(database: Queryable, series: readonly KnownSeries[]) {
  const wanted = series.filter(lacksOffsets);
  const found = await queryBySeries<{ calibration: Calibration }>(database, SERIES_CALIBRATIONS_SQL, wanted);
  return (each: KnownSeries) => each.offsets ?? found.get(keyOf(each))?.map(({ calibration }) => calibration);
}

async function loadVoids(database: Queryable, series: readonly KnownSeries[]) {
  const found = await queryBySeries<VoidPeriod>(database, VOIDS_SQL, series.filter(lacksVoids));
  return (each: KnownSeries) => each.voids ?? found.get(keyOf(each));
}

async function queryBySeries<Row>(database: Queryable, sql: string, series: readonly SeriesKey[]) {
  const devices = [...new Set(series.map(({ device }) => device))];
  return Map.groupBy(devices.length === 0 ? [] : (await database.query<SeriesKey & Row>(sql, [devices])).rows, keyOf);
}
