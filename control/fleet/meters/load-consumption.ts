import { computeConsumption, planDetails, startOfHourUs } from '../../../core/records/consumption.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import { readHourDetails, readMeterHours } from '../../../platform/postgres/readings/meter-hours.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { mergedParts } from '../metrics/charted-metrics.ts';
import type { ConfiguredSeries } from '../metrics/metric-settings.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { loadRestarts } from './restarts.ts';

export const isMeter = (series: ConfiguredSeries): boolean => series.isNumber && isCounter(series);

/**
 * The consumption of each meter, in its stored unit. It reads raw values, because a new calibration offset is no consumption.
 * @param all the series of the meters' devices
 * @param boundsMs of the periods: the start of each, and the end of the last
 */
export async function loadConsumption(
  database: Queryable,
  meters: readonly ConfiguredSeries[],
  all: readonly ConfiguredSeries[],
  boundsMs: readonly number[],
) {
  if (meters.length === 0) return [];
  const boundsUs = boundsMs.map((atMs) => atMs * 1000);
  const merged = mergedParts(all, meters).map((part) => ({ ...part, toUs: part.mergedAtUs ?? undefined }));
  const groups = meters.map((meter): ConfiguredSeries[] => [
    meter,
    ...merged.filter(({ device, chartId }) => device === meter.device && chartId === meter.metricId),
  ]);
  const viewed = await loadSeriesAs(database, groups.flat(), 'kept');
  const series = groups.map(({ length }) => viewed.splice(0, length));
  const byDevice = await loadRestarts(database, [...new Set(meters.map(({ device }) => device))]);
  const restarts = meters.map(({ device }, index) =>
    (byDevice.get(device) ?? []).filter(({ metric }) => groups[index]?.some(({ name }) => name === metric)),
  );
  const period = { fromUs: startOfHourUs(boundsUs[0] ?? 0), toUs: boundsUs.at(-1) ?? 0 };
  const hours = await readMeterHours(database, series, period);
  const planned = hours.map((own, index) => planDetails(own, restarts[index] ?? [], boundsUs));
  const detailed = await readHourDetails(database, series, planned);
  return detailed.map((own, index) => computeConsumption(own, restarts[index] ?? [], boundsUs, Date.now() * 1000));
}

/** The values of `consumptionFields`. */
export const toConsumptionFields = (computed?: { readonly amount: number | null; readonly isEstimated: boolean }) => ({
  consumption: computed?.amount ?? null,
  estimated: computed?.isEstimated ?? false,
});
