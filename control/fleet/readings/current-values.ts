import type { SensorProblem } from '../../../core/sensor-health/sensor-problems.ts';
import { MISSED_REPORTS, UNSEEN_HEARTBEAT_US } from '../../../core/telemetry/expected-interval.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { readSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Actor } from '../../actor.ts';
import { withOffsets } from '../calibrations/list-calibrations.ts';
import type { DeviceStores, FleetPresence } from '../devices/presence.ts';
import { readSensorProblems } from '../devices/sensor-health.ts';
import { filterSeries, positionOfSeries, type FilteredSeries, type SeriesFilters } from './filter-series.ts';
import { readHeldValues } from './read-held-values.ts';

export interface CurrentValue {
  readonly series: FilteredSeries;
  /** Calibrated. On and off are 1 and 0. */
  readonly value: number;
}

/** Each batch briefly occupies Redis, the embedded database and this process, which all carry alerts too. */
const SERIES_PER_BATCH = 1000;

/** Yields, in batches, the value of every matching series that is neither stale nor a text. */
export async function* readCurrentValues(
  stores: DeviceStores,
  actor: Actor,
  filters: SeriesFilters,
): AsyncGenerator<readonly CurrentValue[], undefined> {
  const [fleet, problems] = await Promise.all([stores.contacts.read(), readSensorProblems(stores.redis)]);
  const isReporting = ({ device, name, isDisabled }: FilteredSeries): boolean =>
    fleet.stateOf({ id: device, disabled: isDisabled }) === 'online' &&
    !isOverdue(name, problems.get(device)) &&
    archivedMetricName.originalOf(name) === undefined;
  let last: FilteredSeries | undefined;
  do {
    const batch = await filterSeries(stores.database, actor, filters, SERIES_PER_BATCH, last && positionOfSeries(last));
    yield await readValues(stores, fleet, batch.filter(isReporting));
    last = batch[SERIES_PER_BATCH - 1];
  } while (last !== undefined);
}

const isOverdue = (metric: string, problems: readonly SensorProblem[] = []): boolean =>
  problems.some((problem) => problem.kind === 'overdue' && problem.metric === metric);

/** Asks the database only for the series that detection does not hold, such as waveforms and sums. */
async function readValues(
  { database, redis }: DeviceStores,
  fleet: FleetPresence,
  batch: readonly FilteredSeries[],
): Promise<CurrentValue[]> {
  const nowUs = Date.now() * 1000;
  const heldByDevice = await readHeldValues(redis, [...new Set(batch.map(({ device }) => device))]);
  const current: CurrentValue[] = [];
  const unheld: (FilteredSeries & { readonly fromUs: number })[] = [];
  for (const series of batch) {
    // One metric may be sent less often than the others of its device.
    const intervalUs = Math.max(UNSEEN_HEARTBEAT_US, fleet.reportIntervalUs(series.device) ?? 0);
    const fromUs = nowUs - MISSED_REPORTS * intervalUs;
    const held = heldByDevice.get(series.device)?.find(({ metric }) => metric === series.name);
    if (held === undefined || (held.unit ?? null) !== series.unit) unheld.push({ ...series, fromUs });
    // A switch may keep its state for months without repeating it.
    else if (!series.isNumber || held.timeUs >= fromUs) current.push({ series, value: held.value });
  }
  if (unheld.length === 0) return current;
  const stored = await readSeries(database, await withOffsets(database, unheld), { limit: 1, newest: true });
  for (const [index, series] of unheld.entries()) {
    const [reading] = stored[index] ?? [];
    const value = reading?.value ?? reading?.sum;
    if (typeof value === 'number' || typeof value === 'boolean') current.push({ series, value: Number(value) });
  }
  return current;
}
