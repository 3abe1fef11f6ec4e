import { z } from 'zod';
import type { PageOf } from '../../../contracts/api/common.ts';
import { deviceIdSchema } from '../../../contracts/api/devices.ts';
import type { LatestReading } from '../../../contracts/api/latest-readings.ts';
import { successResult } from '../../../core/result.ts';
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { isStale } from '../../../core/telemetry/stale.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz } from '../../../platform/postgres/readings/series-query.ts';
import type { Actor } from '../../actor.ts';
import { decodePageCursor, pageOfRows, type PageQuery } from '../../cursor.ts';
import type { Outcome } from '../../outcome.ts';
import { loadSeriesAs } from './series-views.ts';
import type { DeviceStores } from '../devices/presence.ts';
import { displayFieldsOf, isMergedAway } from '../metrics/metric-settings.ts';
import { filterSeries, positionOfSeries, type SeriesFilters } from './filter-series.ts';

/** The list works while Redis is down. Each value is then judged by its own age. */
const PRESENCE_WAIT_MS = 1000;

const cursorSchema = z.tuple([deviceIdSchema, z.int().min(0).max(MAX_METRICS_PER_DEVICE)]);

/** Lists the newest stored reading of each series, however old. A series whose readings have all expired is left out. */
export async function listLatestReadings(
  { database, contacts }: DeviceStores,
  actor: Actor,
  query: SeriesFilters & PageQuery,
): Promise<Outcome<PageOf<LatestReading>>> {
  const cursor = decodePageCursor(cursorSchema, query.after);
  if (!cursor.ok) return cursor;
  const found = await filterSeries(database, actor, query, query.limit + 1, cursor.value);
  const page = pageOfRows(found, query.limit, { map: (series) => series, sortKey: positionOfSeries });
  const newest = await readLatestReadings(database, await loadSeriesAs(database, page.items, 'corrected'));
  const fleet = await awaitWithTimeout(stretchable(PRESENCE_WAIT_MS), contacts.read()).catch(() => undefined);
  const nowUs = Date.now() * 1000;
  const items = page.items.flatMap((series, index) => {
    const { device, name: metric, unit } = series;
    const reading = newest[index];
    const value = reading?.value ?? reading?.sum ?? null;
    if (reading === undefined || value === null || isMergedAway(series, reading.timeUs)) return [];
    const stale = isStale(series, reading.timeUs, fleet?.find(device)?.newestUs, nowUs);
    return { device, metric, ...displayFieldsOf(series), value, unit, time: formatTimestamptz(reading.timeUs), stale };
  });
  return successResult({ items, next: page.next });
}
