import { POSITION_METRIC, type NumericReading } from '../../core/detection/engine/reading-evaluation.ts';
import type { AdmittedPack } from './admitted-pack.ts';
import { positionsOf } from './pack-positions.ts';

type PackColumns = Pick<AdmittedPack, 'device' | 'metrics' | 'units' | 'metric' | 'time_us' | 'value'>;

/** The readings of a pack that rules can compare, in its order: numbers, and true and false as 1 and 0. */
export function numericReadingsOf(pack: PackColumns): readonly NumericReading[] {
  const { device, metrics, units, metric: numbers } = pack;
  const readings: NumericReading[] = [];
  for (let index = 0; index < numbers.length; index += 1) {
    const number = numbers[index] ?? 0;
    const timeUs = pack.time_us[index];
    const given = pack.value[index];
    const metric = metrics[number];
    if (timeUs === undefined || metric === undefined) continue;
    if (typeof given !== 'number' && typeof given !== 'boolean') continue;
    const unit = units[number] ?? undefined;
    const value = Number(given);
    // Not one literal with a spread in it: that takes many times as long.
    readings.push(unit === undefined ? { device, metric, timeUs, value } : { device, metric, timeUs, value, unit });
  }
  return readings;
}

/** The metric of each reading that `numericReadingsOf` leaves out. */
export function nonNumericMetricsOf({ metrics, metric, value }: PackColumns): readonly string[] {
  return metric.flatMap((number, index) =>
    typeof value[index] === 'number' || typeof value[index] === 'boolean' ? [] : (metrics[number] ?? []),
  );
}

/** The positions of a pack, for rules that look at those. */
export function positionReadingsOf(pack: PackColumns): readonly NumericReading[] {
  return positionsOf(pack).map(({ timeUs, lat, lon }) => ({
    device: pack.device,
    metric: POSITION_METRIC,
    timeUs,
    value: 0,
    position: { lat, lon },
  }));
}

/** The metrics that have a boolean value; undefined if none has. */
export function switchesOf({ metrics, metric, value }: AdmittedPack): readonly string[] | undefined {
  if (!value.some((each) => typeof each === 'boolean')) return undefined;
  return metrics.filter((_, index) => typeof value[metric.lastIndexOf(index)] === 'boolean');
}
