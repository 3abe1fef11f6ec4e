import { suggestDecimalCoordinate } from '../../../core/geo/coordinate-text.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface PositionOptions {
  readonly lat?: string;
  readonly lon?: string;
}

/** Parses `--lat` and `--lon`, which must be given together. Returns an empty object if both are omitted. */
export function parsePosition({ lat, lon }: PositionOptions): { readonly lat?: number; readonly lon?: number } {
  if (lat === undefined && lon === undefined) return {};
  // Treat an empty string (such as an unset shell variable) as missing rather than as 0.
  if (lat === undefined || lon === undefined || lat.trim() === '' || lon.trim() === '') {
    throw new UsageFailure('--lat and --lon are both required: degrees, -90 to 90 and -180 to 180');
  }
  return { lat: degrees('--lat', lat), lon: degrees('--lon', lon) };
}

function degrees(option: string, text: string): number {
  const value = Number(text);
  if (!Number.isNaN(value)) return value;
  throw new UsageFailure(`${option} ${text} is not a number of degrees: ${suggestDecimalCoordinate(text)}`);
}
