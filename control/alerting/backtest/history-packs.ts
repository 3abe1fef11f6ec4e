import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { numericReadingsOf, positionReadingsOf } from '../../../contracts/redis/pack-readings.ts';
import type { RunPack } from '../../../core/detection/engine/detection-run.ts';
import { DELAYED_AFTER_US, LATE_AFTER_US, parseMetricName } from '../../../core/telemetry/reading.ts';

/** How far ahead of the server a device clock may be. */
const CLOCK_AHEAD_US = 30_000_000;

/** A stored reading with its metric name and unit. */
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

/** SELECT list that produces the `readings` columns of a `HistoryRow`. */
export const HISTORY_COLUMNS = `(extract(epoch FROM time) * 1000000)::bigint AS time_us,
  (extract(epoch FROM received_at) * 1000000)::bigint AS received_us, value, value_bool, late, held`;

/**
 * Rebuilds the original packs by grouping rows with the same device and arrival time.
 * @param rows sorted by arrival time, then device
 */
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
  const indexByName = new Map(names.map(({ metric }, index) => [String(metric), index]));
  const columns: Pick<AdmittedPack, 'device' | 'metrics' | 'units' | 'metric' | 'time_us' | 'value'> = {
    device,
    metrics: names.map(({ metric }) => metric),
    units: names.map(({ unit }) => unit),
    metric: rows.map(({ name }) => indexByName.get(name) ?? -1),
    time_us: rows.map(({ time_us: timeUs }) => Number(timeUs)),
    value: rows.map(({ value, value_bool: bool }) => value ?? bool),
  };
  const readings = [...numericReadingsOf(columns), ...positionReadingsOf(columns)];
  const arrivedUs = Number(receivedUs);
  return { device, arrivedUs, createdUs: createdUsOf(rows, arrivedUs), readings };
}

/**
 * Estimates a pack's signing time, which is not stored, so that its readings get the `late` and `held` flags they were
 * stored with. For a held pack, returns the latest possible time.
 */
function createdUsOf(rows: readonly HistoryRow[], receivedUs: number): number {
  if (rows.some(({ held }) => held)) return receivedUs - DELAYED_AFTER_US - 1;
  const timesOf = (late: boolean): number[] =>
    rows.filter((row) => row.late === late).map((row) => Number(row.time_us));
  const live = timesOf(false);
  const newestUs = Math.max(...live, ...timesOf(true).map((timeUs) => timeUs + LATE_AFTER_US + 1));
  const createdUs = Math.max(receivedUs - DELAYED_AFTER_US, Math.min(receivedUs + CLOCK_AHEAD_US, newestUs));
  return Math.min(createdUs, ...live.map((timeUs) => timeUs + LATE_AFTER_US));
}
