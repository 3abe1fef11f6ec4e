/** Takes from a message what one rule reads. Each result is valid until the next call of its function. */
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { ReadingColumns } from '../state/reading-columns.ts';

const selected = new ReadingColumns();
const scaled = new ReadingColumns();

export function selectReadings(wanted: readonly string[], message: ReadingColumns): ReadingColumns {
  const isWanted = message.metrics.map((metric) => wanted.includes(metric));
  if (!isWanted.includes(false)) return message;
  const { length, metricIds, timesUs, values, ranks } = message;
  selected.reset(message);
  for (let index = 0; index < length; index += 1) {
    const id = metricIds[index] ?? 0;
    if (isWanted[id] === true) selected.push(id, timesUs[index] ?? 0, values[index] ?? 0, ranks[index] ?? 0);
  }
  return selected;
}

/** The readings in the rule's unit. Undefined if one of them cannot be converted. */
export function convertReadings(to: string | undefined, given: ReadingColumns): ReadingColumns | undefined {
  if (to === undefined) return given;
  const { length, metricIds, timesUs, values } = given;
  const converters = given.units.map((unit) => ((unit ?? to) === to ? null : converterBetween(unit ?? to, to)));
  if (converters.every((converter) => converter === null)) return given;
  scaled.reset(given);
  for (let index = 0; index < length; index += 1) {
    const id = metricIds[index] ?? 0;
    const converter = converters[id];
    if (converter === undefined) return undefined;
    const value = values[index] ?? 0;
    scaled.push(id, timesUs[index] ?? 0, converter === null ? value : converter.convert(value));
  }
  return scaled;
}

/** Unlike the others, it returns a copy that stays valid. */
export function filterReadings(
  readings: ReadingColumns,
  isKept: (metric: string, timeUs: number) => boolean,
): ReadingColumns {
  const kept = new ReadingColumns().reset(readings);
  for (let index = 0; index < readings.length; index += 1) {
    const { metric, timeUs } = readings.at(index);
    if (isKept(metric, timeUs))
      kept.push(readings.metricIds[index] ?? 0, timeUs, readings.values[index] ?? 0, readings.ranks[index]);
  }
  return kept;
}
