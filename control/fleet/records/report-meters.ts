import type { Pool } from 'pg';
import type { ReportMeter } from '../../../contracts/api/records.ts';
import type { LocalDay } from '../../../core/records/period.ts';
import { isMeter, loadConsumption, toConsumptionFields } from '../meters/load-consumption.ts';
import { withoutUnlisted } from '../metrics/charted-metrics.ts';
import { displayFieldsOf, listConfiguredSeries } from '../metrics/metric-settings.ts';

/** The consumption of a device's counters. @param names the chosen metrics, if the report is limited to some */
export async function loadReportMeters(
  database: Pool,
  device: string,
  names: readonly string[] | undefined,
  days: readonly LocalDay[],
): Promise<ReportMeter[]> {
  const all = await listConfiguredSeries(database, [device]);
  const chosen = all.filter((series) => isMeter(series) && (names?.includes(series.name) ?? !series.isHidden));
  const meters = await withoutUnlisted(database, chosen);
  const boundsMs = [...days.map(({ fromMs }) => fromMs), ...days.slice(-1).map(({ toMs }) => toMs)];
  const computed = await loadConsumption(database, meters, all, boundsMs);
  return meters.map((meter, index) => {
    const { label, display_unit: displayUnit } = displayFieldsOf(meter);
    const { whole, periods = [] } = computed[index] ?? {};
    return {
      metric: meter.name,
      label,
      unit: meter.unit,
      display_unit: displayUnit,
      ...toConsumptionFields(whole),
      days: days.map(({ date }, day) => ({ date, ...toConsumptionFields(periods[day]) })),
    };
  });
}
