import {
  loadWindows,
  type LoadedSeries,
  type WindowRequest,
} from '../../../platform/postgres/readings/load-windows.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { withOffsets } from './list-calibrations.ts';

/** Like `loadWindows`, with the offsets of calibrated series. */
export async function loadCalibratedWindows(
  database: Queryable,
  requests: readonly WindowRequest[],
): Promise<LoadedSeries[][]> {
  const raw = await loadWindows(database, requests);
  const calibrated = await withOffsets(database, raw.flat());
  return raw.map(({ length }) => calibrated.splice(0, length));
}
