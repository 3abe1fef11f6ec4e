import type { Pool } from 'pg';
import type { QuorumRule } from '../../../core/detection/rules/rule.ts';
import type { ListedEarthquake } from '../../../core/seismic-formats/read-event-text.ts';
import type { MissCause } from '../../../core/track-record/entry.ts';
import { originMs } from '../../../core/track-record/judge.ts';
import { pWaveArrivalMs } from '../../../core/track-record/match-alerts.ts';
import { explainMiss, triggerReachM, type MissFacts } from '../../../core/track-record/explain-miss.ts';
import { countReceivedReadings } from '../../../platform/postgres/readings/aggregate-series.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import { findStationsNear } from './find-stations-near.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';

/** A station's data counts from its P wave on, because the earthquake itself may cut its link. */
const AFTER_P_WAVE_MS = 10_000;

export async function explainStoredMiss(
  database: Pool,
  event: ListedEarthquake,
  rule: QuorumRule | undefined,
  facts: Pick<MissFacts, 'alerts' | 'wasFoundLate'>,
): Promise<MissCause> {
  const atMs = originMs(event);
  const stations = [];
  for (const station of await findStationsNear(database, event.origin, triggerReachM(event, rule), atMs, 30)) {
    if (station.status !== 'Actual') continue;
    const arrivalMs = Math.round(pWaveArrivalMs(event.origin, station.position));
    const range = { fromUs: arrivalMs * 1000, toUs: (arrivalMs + AFTER_P_WAVE_MS) * 1000 };
    const vertical = await listSeries(database, [station.device], ['acc_z', 'vel_z']);
    const series = await loadSeriesAs(database, vertical, 'stored');
    const { readings, timely } = await countReceivedReadings(database, series, range, LATE_READING_THRESHOLD_US);
    stations.push({ ...station, hasData: readings > 0, isTimely: timely > readings / 2 });
  }
  // Nothing is known of the time before the first period.
  const { rows } = await database.query<{ down: boolean | null }>(
    `SELECT bool_and(ends_at + interval '30 s' < $1) AS down FROM detection_periods WHERE starts_at <= $1`,
    [new Date(atMs)],
  );
  return explainMiss(event, rule, { ...facts, stations, wasDetecting: rule !== undefined && rows[0]?.down !== true });
}
