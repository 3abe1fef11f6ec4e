import { ReadingColumns } from '../../core/detection/state/reading-columns.ts';
import { POSITION_METRIC, type NumericReading } from '../../core/detection/state/reading-evaluation.ts';
import { decodeChunkTimestamps, decodeChunkValues } from '../../core/telemetry/chunk/chunk.ts';
import { countReadings, type PackColumns } from '../../core/telemetry/chunk/pack-columns.ts';
import { MAX_READINGS_PER_PACK } from '../../core/telemetry/reading.ts';
import { reportedPositionsOf } from './pack-positions.ts';

type DevicePack = PackColumns & { readonly device: string };

const chunkTimesUs = new Float64Array(MAX_READINGS_PER_PACK);
const chunkValues = new Float64Array(MAX_READINGS_PER_PACK);

/**
 * Loads the readings that rules can evaluate: numbers, booleans as 1 and 0, and positions. They are ranked by time and
 * then in the order of `expandChunks`, so rows and chunks give a transition the same cause.
 */
export function fillReadingColumns(pack: DevicePack, into: ReadingColumns): ReadingColumns {
  const { device, units, chunks = [] } = pack;
  const reported = reportedPositionsOf(pack).toSorted((a, b) => a.timeUs - b.timeUs);
  const metrics = reported.length === 0 ? pack.metrics : [...pack.metrics, POSITION_METRIC];
  into.reset({ device, metrics, units, positions: reported.map(({ lat, lon }) => ({ lat, lon })) });
  for (const chunk of chunks) {
    const stride = chunk.metrics.length;
    const start = into.extend(chunk.samples * stride);
    const { metricIds, timesUs, values } = into;
    decodeChunkTimestamps(chunk, chunkTimesUs);
    for (const [position, id] of chunk.metrics.entries()) {
      decodeChunkValues(chunk, position, chunkValues);
      for (let sample = 0, at = start + position; sample < chunk.samples; sample += 1, at += stride) {
        metricIds[at] = id;
        timesUs[at] = chunkTimesUs[sample] ?? 0;
        values[at] = chunkValues[sample] ?? 0;
      }
    }
  }
  for (let index = 0; index < pack.metric.length; index += 1) {
    const id = pack.metric[index] ?? 0;
    const timeUs = pack.time_us[index];
    const value = pack.value[index];
    if (timeUs !== undefined && pack.metrics[id] !== undefined && isNumeric(value))
      into.push(id, timeUs, Number(value));
  }
  into.sortByTime();
  // Positions rank after all readings, so that they do not shift the ranks that existing causes use.
  for (const [index, { timeUs }] of reported.entries()) {
    into.push(pack.metrics.length, timeUs, index, countReadings(pack) + index);
  }
  return into;
}

const scratch = new ReadingColumns();

/** The result of `fillReadingColumns` as objects, for a backtest, which passes one message to several runs. */
export function toNumericReadings(pack: DevicePack): readonly NumericReading[] {
  const readings = fillReadingColumns(pack, scratch);
  return Array.from({ length: readings.length }, (_, index) => readings.at(index));
}

const isNumeric = (value: unknown): value is number | boolean =>
  typeof value === 'number' || typeof value === 'boolean';

/** The metric of each reading that is a string or only a sum; undefined if there is none. */
export function nonNumericMetricsOf({ metrics, metric, value }: PackColumns): readonly string[] | undefined {
  if (value.every(isNumeric)) return undefined;
  return metric.flatMap((id, index) => (isNumeric(value[index]) ? [] : (metrics[id] ?? [])));
}

/** The metrics whose last value is a boolean; undefined if no value is. */
export function booleanMetricsOf({ metrics, metric, value }: PackColumns): readonly string[] | undefined {
  if (!value.some((each) => typeof each === 'boolean')) return undefined;
  return metrics.filter((_, index) => typeof value[metric.lastIndexOf(index)] === 'boolean');
}
