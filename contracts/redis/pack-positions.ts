import type { Position } from '../../core/geo/position.ts';
import { isValidCoordinate, coordinateKindOf, type CoordinateKind } from '../../core/telemetry/position-record.ts';
import type { AdmittedPack } from './admitted-pack.ts';

export interface ReportedPosition extends Position {
  /** Unix time in microseconds, by the device's clock. */
  readonly timeUs: number;
}

/**
 * Extracts a pack's positions, in pack order. The log has no position type: a position is a pair of readings with the
 * units `lat` and `lon` at one time. Incomplete or out-of-range pairs are skipped, because early releases did not
 * validate them.
 */
export function reportedPositionsOf(
  pack: Pick<AdmittedPack, 'metrics' | 'units' | 'metric' | 'time_us' | 'value'>,
): readonly ReportedPosition[] {
  if (!pack.units.includes('lat')) return [];
  const parts = pack.metrics.map((metric, index) => coordinateKindOf(metric, pack.units[index]));
  const atTime = new Map<number, Partial<Record<CoordinateKind, number>>>();
  for (const [index, metric] of pack.metric.entries()) {
    const part = parts[metric];
    const timeUs = pack.time_us[index];
    const value = pack.value[index];
    if (part === undefined || timeUs === undefined || !isValidCoordinate(part, value)) continue;
    const known = atTime.get(timeUs);
    if (known === undefined) atTime.set(timeUs, { [part]: value });
    else known[part] ??= value;
  }
  return [...atTime].flatMap(([timeUs, { lat, lon, altM }]) =>
    lat === undefined || lon === undefined ? [] : [{ timeUs, lat, lon, altM }],
  );
}
