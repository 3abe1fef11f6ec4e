import type { Pool } from 'pg';
import { MINUTE_MS } from '../../../core/time/units.ts';
import type { SeriesAs } from '../../../platform/postgres/readings/read-series.ts';
import { readRollups } from '../../../platform/postgres/readings/minutes.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import { budgetOf } from './select-series.ts';
import type { Rollups } from './series-totals.ts';

const ROWS_PER_STATEMENT = 6000;
/** A statement is planned for each daily partition in its window, so the window follows the density of the rows. */
const MAX_WINDOW_MINUTES = 32 * 1440;

/**
 * Minute rollups are exact in every time zone and do not need the raw readings; hour rollups take over before
 * `minutesFromMs`, where they have expired.
 */
export async function loadTimeline(
  database: Pool,
  series: SeriesAs<'stored'>,
  fromMs: number,
  toMs: number,
  minutesFromMs: number,
) {
  const batches: Rollups[] = [];
  const timeline: Record<'starts' | 'ends' | 'means', number[]> = { starts: [], ends: [], means: [] };
  for (const [unit, minutes, startMs, endMs] of [
    ['hour', 60, fromMs, Math.min(toMs, minutesFromMs)],
    ['minute', 1, Math.max(fromMs, minutesFromMs), toMs],
  ] as const) {
    for (let ms = startMs, windowMinutes = ROWS_PER_STATEMENT; ms < endMs;) {
      const window = [ms, Math.min(endMs, ms + windowMinutes * minutes * MINUTE_MS)] as const;
      const rows = await runThrottled(budgetOf(database), () =>
        readRollups(database, series, unit, window, ROWS_PER_STATEMENT),
      );
      const starts = rows.map((row) => row[0]);
      const means = rows.map(([, numbers, sum]) => (sum === null ? null : sum / numbers));
      const column = (at: 1 | 3 | 4) => rows.map((row) => row[at]);
      batches.push({ minutes, starts, means, counts: column(1), lows: column(3), highs: column(4) });
      starts.forEach((start, index) => {
        timeline.starts.push(start);
        timeline.ends.push(start + minutes);
        timeline.means.push(means[index] ?? NaN);
      });
      const lastOfFull = starts[ROWS_PER_STATEMENT - 1];
      ms = lastOfFull === undefined ? window[1] : (lastOfFull + minutes) * MINUTE_MS;
      const covered = (ms - window[0]) / minutes / MINUTE_MS;
      windowMinutes = Math.min(MAX_WINDOW_MINUTES, Math.ceil((covered * ROWS_PER_STATEMENT) / starts.length));
    }
  }
  return { batches, timeline };
}
