/** The coordinate that a SenML record contributes to a position. */
export type CoordinateKind = 'lat' | 'lon' | 'altM';

/** SenML has units for latitude and longitude but not for altitude, so altitude is a length with this metric name. */
const ALTITUDE_METRIC = 'alt';

/** @param unit primary SenML unit */
export function coordinateKindOf(metric: string, unit: string | null | undefined): CoordinateKind | undefined {
  if (unit === 'lat' || unit === 'lon') return unit;
  return unit === 'm' && metric === ALTITUDE_METRIC ? 'altM' : undefined;
}

/** Whether the value is a valid coordinate: WGS 84 degrees (RFC 8428 section 12.1), or any number of metres. */
export function isValidCoordinate(part: CoordinateKind, value: unknown): value is number {
  if (typeof value !== 'number') return false;
  return part === 'altM' || Math.abs(value) <= (part === 'lat' ? 90 : 180);
}

/** Pairs latitudes with longitudes by timestamp (RFC 8428 section 5.1.3), regardless of their names and order. */
export class LatLonPairer {
  readonly #atTime = new Map<number, { lat?: string; lon?: string }>();

  /**
   * Returns false if this time already has that coordinate.
   * @param at JSON Pointer of the record
   */
  add(part: 'lat' | 'lon', timeUs: number, at: string): boolean {
    const pair = this.#atTime.get(timeUs) ?? {};
    if (pair[part] !== undefined) return false;
    pair[part] = at;
    this.#atTime.set(timeUs, pair);
    return true;
  }

  /** Yields the coordinates that have no counterpart. */
  *unpaired(): Generator<{ readonly at: string; readonly missing: 'latitude' | 'longitude' }> {
    for (const { lat, lon } of this.#atTime.values()) {
      if (lat !== undefined && lon === undefined) yield { at: lat, missing: 'longitude' };
      if (lon !== undefined && lat === undefined) yield { at: lon, missing: 'latitude' };
    }
  }
}
