import type { ReadingColumns } from '../detection/state/reading-columns.ts';

const LOW_BATTERY_PERCENT = 15;
/** Percent per unit of `battery`. Volts are ignored: they mean nothing without the type of cell. */
const PERCENT_PER_UNIT: ReadonlyMap<unknown, number> = new Map([
  ['%', 1],
  ['%EL', 1],
  ['/', 100],
]);

/** The last values that a device has reported. They may arrive in separate messages. */
export interface BatteryState {
  readonly percent?: number | undefined;
  /** The device's own verdict. */
  readonly isLow?: boolean | undefined;
}

function newestValueOf({ metrics, metricIds, values, length }: ReadingColumns, metric: string): number | undefined {
  const id = metrics.indexOf(metric);
  return id < 0 || length === 0 ? undefined : values[metricIds.lastIndexOf(id, length - 1)];
}

/** The device's own verdict, if the readings have one. */
function reportsLowBattery(low: number | undefined, ok: number | undefined): boolean | undefined {
  if (low !== undefined) return low !== 0;
  return ok === undefined ? undefined : 100 * ok < LOW_BATTERY_PERCENT;
}

/** Returns `before` unless the readings change it. */
export function updateBattery(before: BatteryState | undefined, readings: ReadingColumns): BatteryState | undefined {
  const level = newestValueOf(readings, 'battery');
  const low = newestValueOf(readings, 'battery_low');
  // rtl_433 reports 0 or 1, or a level between them.
  const ok = newestValueOf(readings, 'battery_ok');
  if (level === undefined && low === undefined && ok === undefined) return before;
  const scale = PERCENT_PER_UNIT.get(readings.units[readings.metrics.indexOf('battery')]);
  const percent = level === undefined || scale === undefined ? before?.percent : level * scale;
  const isLow = reportsLowBattery(low, ok) ?? before?.isLow;
  return percent === before?.percent && isLow === before?.isLow ? before : { percent, isLow };
}

/** Without a `limit` if only the device's own verdict says so. */
export function findBatteryProblems({ percent = Infinity, isLow }: BatteryState = {}): readonly {
  readonly kind: 'battery';
  readonly value: number;
  readonly limit?: number;
}[] {
  if (percent < LOW_BATTERY_PERCENT) return [{ kind: 'battery', value: percent, limit: LOW_BATTERY_PERCENT }];
  return isLow === true ? [{ kind: 'battery', value: 0 }] : [];
}
