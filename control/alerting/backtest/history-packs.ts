import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { numericReadingsOf, positionReadingsOf } from '../../../contracts/redis/pack-readings.ts';
import type { RunPack } from '../../../core/detection/engine/detection-run.ts';
import { HELD_AFTER_US, LATE_AFTER_US, parseMetricName } from '../../../core/telemetry/reading.ts';

/** A device's clock may be as far ahead. */
const CLOCK_AHEAD_US = 30_000_000;

/** A reading as it is stored. */
export interface HistoryRow {
  readonly device_id: string;
  readonly name: string;
  readonly unit: string | null;
  readonly time_us: string;
  readonly received_us: string;
  readonly value: number | null;
  readonly value_bool: boolean | null;
  readonly late: boolean;
  readonly held: boolean;
}

/** Columns of `readings` that make a row. */
export const HISTORY_COLUMNS = `(extract(epoch FROM time) * 1000000)::bigint AS time_us,
  (extract(epoch FROM received_at) * 1000000)::bigint AS received_us, value, value_bool, late, held`;

/** All of one device that came at one time is a pack. @param rows by arrival and device */
export function* packsOf(rows: readonly HistoryRow[]): Generator<RunPack> {
  let pack: HistoryRow[] = [];
  for (const row of rows) {
    const [first] = pack;
    if (first !== undefined && (first.device_id !== row.device_id || first.received_us !== row.received_us)) {
      yield packOf(first, pack);
      pack = [];
    }
    pack.push(row);
  }
  const [first] = pack;
  if (first !== undefined) yield packOf(first, pack);
}

function packOf({ device_id: device, received_us: receivedUs }: HistoryRow, rows: readonly HistoryRow[]): RunPack {
  const names = [...new Map(rows.map(({ name, unit }) => [name, unit]))].flatMap(([name, unit]) => {
    const metric = parseMetricName(name);
    return metric === undefined ? [] : [{ metric, unit }];
  });
  const places = new Map(names.map(({ metric }, place) => [String(metric), place]));
  const columns: Pick<AdmittedPack, 'device' | 'metrics' | 'units' | 'metric' | 'time_us' | 'value'> = {
    device,
    metrics: names.map(({ metric }) => metric),
    units: names.map(({ unit }) => unit),
    metric: rows.map(({ name }) => places.get(name) ?? -1),
    time_us: rows.map(({ time_us: timeUs }) => Number(timeUs)),
    value: rows.map(({ value, value_bool: bool }) => value ?? bool),
  };
  const readings = [...numericReadingsOf(columns), ...positionReadingsOf(columns)];
  const arrivedUs = Number(receivedUs);
  return { device, arrivedUs, createdUs: createdUsOf(rows, arrivedUs), readings };
}

/**
 * When it was signed is not stored, but what that made of its readings is: most of them are as new as their envelope. Of one that
 * was held on its way this is the latest time that it can have been.
 */
function createdUsOf(rows: readonly HistoryRow[], receivedUs: number): number {
  if (rows.some(({ held }) => held)) return receivedUs - HELD_AFTER_US - 1;
  const timesOf = (late: boolean): number[] =>
    rows.filter((row) => row.late === late).map((row) => Number(row.time_us));
  const live = timesOf(false);
  const newestUs = Math.max(...live, ...timesOf(true).map((timeUs) => timeUs + LATE_AFTER_US + 1));
  const createdUs = Math.max(receivedUs - HELD_AFTER_US, Math.min(receivedUs + CLOCK_AHEAD_US, newestUs));
  return Math.min(createdUs, ...live.map((timeUs) => timeUs + LATE_AFTER_US));
}
