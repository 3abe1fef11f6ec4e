/** The area, parameters and text of a CAP message for an earthquake with an estimate of shaking. */
import { distanceM } from '../geo/position.ts';
import { intensityToRomanNumeral, MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import { expectedFootprints, maxIntensityInArea, warnedRadiusM, type ShakingEstimate } from '../seismology/shaking.ts';
import type { TransitionKind } from './alert.ts';

export interface GeoCircle {
  readonly lat: number;
  readonly lon: number;
  readonly radiusM: number;
}

/** Circles whose union is the warned area, largest first. Circles inside a larger one are omitted. */
export function warnedCircles({ warned }: ShakingEstimate): readonly GeoCircle[] {
  const circles = warned
    .map((footprint) => ({ lat: footprint.lat, lon: footprint.lon, radiusM: warnedRadiusM(footprint) ?? 0 }))
    .filter(({ radiusM }) => radiusM > 0)
    .sort((a, b) => b.radiusM - a.radiusM);
  return circles.filter((circle, index) =>
    circles.slice(0, index).every((larger) => distanceM(larger, circle) + circle.radiusM > larger.radiusM),
  );
}

/** Peak intensity of the current estimate; undefined without an estimate. */
function peakIntensity(shaking: ShakingEstimate): number | undefined {
  const footprints = expectedFootprints(shaking);
  return footprints.length === 0 ? undefined : maxIntensityInArea(footprints, () => 0);
}

export function capShakingParameters(shaking: ShakingEstimate): readonly (readonly [string, string])[] {
  const [magnitude, peak] = [shaking.magnitude, peakIntensity(shaking)];
  return [
    ...(magnitude === undefined ? [] : [['magnitude', magnitude.toFixed(1)] as const]),
    // Rounded down, to stay consistent with the intensity class.
    ...(peak === undefined ? [] : [['maxIntensityMMI', (Math.floor(peak * 10) / 10).toFixed(1)] as const]),
  ];
}

export function summariseShaking(shaking: ShakingEstimate, kind: TransitionKind): string {
  if (kind === 'cancelled') return 'This earthquake warning was cancelled.';
  const { magnitude } = shaking;
  const what =
    magnitude === undefined
      ? 'Earthquake detected; its magnitude is not known.'
      : `Earthquake of magnitude ${magnitude.toFixed(1)} (estimated).`;
  if (kind === 'cleared') return `${what} The warning has ended.`;
  const peak = peakIntensity(shaking);
  if (peak === undefined) return what;
  if (peak < MIN_WARNING_INTENSITY) return `${what} Little or no shaking is expected.`;
  const where = magnitude === undefined ? 'around the sensors that measured it' : 'near the epicentre';
  return `${what} Shaking of up to intensity ${intensityToRomanNumeral(peak)} (MMI) is expected ${where}.`;
}
