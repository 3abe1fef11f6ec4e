import { explainCoordinate } from '../../../core/geo/coordinate-text.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface PositionOptions {
  readonly lat?: string;
  readonly lon?: string;
}

/** Neither when neither is given. */
export function parsePosition({ lat, lon }: PositionOptions): { readonly lat?: number; readonly lon?: number } {
  if (lat === undefined && lon === undefined) return {};
  // An empty text, as of a variable that is not set, is none.
  if (lat === undefined || lon === undefined || lat.trim() === '' || lon.trim() === '') {
    throw new UsageFailure('--lat and --lon go together: degrees, -90 to 90 and -180 to 180');
  }
  return { lat: degrees('--lat', lat), lon: degrees('--lon', lon) };
}

function degrees(option: string, text: string): number {
  const value = Number(text);
  if (!Number.isNaN(value)) return value;
  throw new UsageFailure(`${option} ${text} is no number of degrees: ${explainCoordinate(text)}`);
}
