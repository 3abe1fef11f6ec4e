import type { Pool } from 'pg';
import { NEAR_STATION_KM } from '../../../contracts/api/past-earthquakes.ts';
import type { Position } from '../../../core/geo/position.ts';
import { LOWER_BOUND_METRIC } from '../../../core/seismology/clipping.ts';
import { measureRecordedIntensity } from '../../../core/seismology/recorded-intensity.ts';
import { listSeries, readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { findStationsNear } from '../track-record/find-stations-near.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';

const QUANTITIES = [
  ['acceleration', /^acc_[xyz]$/, 'm/s2'],
  ['velocity', /^vel_[xyz]$/, 'm/s'],
] as const;
/** The filters settle before the earthquake, and the strongest motion follows the S wave. */
const BEFORE_ORIGIN_MS = 15_000;
export const AFTER_S_WAVE_MS = 40_000;
const MAX_SAMPLES = 50_000;
const STATIONS_TRIED = 5;

/**
 * The intensity at the nearest station that recorded the S wave, from its stored readings. It is negative for a lower
 * bound, and 0 without such a station.
 */
export async function measurePlace(database: Pool, place: Position, beganMs: number, sWaveMs: number): Promise<number> {
  const [fromUs, toUs] = [Math.round(beganMs - BEFORE_ORIGIN_MS) * 1000, Math.round(sWaveMs + AFTER_S_WAVE_MS) * 1000];
  const read = (series: Parameters<typeof readSeries>[1], limit: number) =>
    readSeries(database, series, { fromUs, toUs, numbersOnly: true, limit });
  for (const { device } of await findStationsNear(database, place, NEAR_STATION_KM * 1000, beganMs, STATIONS_TRIED)) {
    const all = await loadSeriesAs(database, await listSeries(database, [device]), 'stored');
    for (const [quantity, names, unit] of QUANTITIES) {
      const series = all.filter((each) => names.test(each.name) && (each.unit ?? unit) === unit);
      const axes = series.length === 0 ? [] : (await read(series, MAX_SAMPLES)).filter(({ length }) => length > 0);
      if (!axes.some((axis) => axis.some(({ timeUs }) => Math.abs(timeUs / 1000 - sWaveMs) < 1000))) continue;
      const intensity = measureRecordedIntensity(
        axes.map((axis) => ({
          quantity,
          pieces: [
            {
              timesUs: Float64Array.from(axis, ({ timeUs }) => timeUs),
              samples: axis.map(({ value }) => Number(value)),
            },
          ],
        })),
      );
      const markers = all.filter(({ name }) => name === LOWER_BOUND_METRIC);
      const isClipped = markers.length > 0 && (await read(markers, 1)).flat().length > 0;
      const endsEarly = axes.some((axis) => (axis.at(-1)?.timeUs ?? 0) < (sWaveMs + AFTER_S_WAVE_MS / 4) * 1000);
      return isClipped || endsEarly || axes.length < 3 ? -intensity : intensity;
    }
  }
  return 0;
}
