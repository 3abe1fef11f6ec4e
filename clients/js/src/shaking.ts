import { intensityClass } from '../../../core/seismology/intensity.ts';
import { shakingAt as estimateAt, type ShakingEvidence } from '../../../core/seismology/shaking.ts';
import type { Evidence } from './messages.ts';

export interface Position {
  readonly lat: number;
  readonly lon: number;
}

export interface LocalShaking {
  /** Modified Mercalli intensity by the current estimate, from 1 to 10. It may fall in a later version. */
  readonly intensity: number;
  /**
   * Integer part of the intensity: 3 is weak, 4 light, 5 moderate, 6 strong, 7 very strong, 8 severe, 9 violent, 10
   * extreme.
   */
  readonly intensityClass: number;
  /** The highest intensity that any version of the alert predicted here, or 1 if below 3. Filters use this value. */
  readonly warnedIntensity: number;
  /** When the S wave arrives, Unix microseconds. Undefined while the earthquake is not located. */
  readonly arrivalUs: number | undefined;
}

/**
 * The shaking that an alert expects at a position; undefined for an alert without an estimate.
 *
 * @throws RangeError if the position is not a latitude and longitude in degrees
 */
export function shakingAt(
  { evidence }: { readonly evidence: Pick<Evidence, 'origin' | 'shaking'> },
  position: Position,
): LocalShaking | undefined {
  checkPosition(position);
  const local = estimateAt(evidence as ShakingEvidence, position);
  return local && { ...local, intensityClass: intensityClass(local.intensity) };
}

/** A wrong position must not read as a safe one. */
export function checkPosition({ lat, lon }: Position): void {
  if (!Number.isFinite(lat) || !Number.isFinite(lon) || Math.abs(lat) > 90) {
    throw new RangeError('position must be { lat, lon } in degrees, with lat from -90 to 90');
  }
}
