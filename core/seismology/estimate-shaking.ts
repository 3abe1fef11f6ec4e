/** Builds the shaking estimate of an alert from its magnitude and from measured intensities. */
import { coarsenDevicePosition, coarsenEpicentre } from '../geo/coarsen.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from './intensity.ts';
import { measuredFootprints, type MeasuredIntensity } from './measured-shaking.ts';
import {
  covers,
  expectedFootprints,
  intensityClassRadiusM,
  intensityRingsForMagnitude,
  type ShakingFootprint,
  type ShakingEstimate,
} from './shaking.ts';

export interface ShakingInput {
  readonly source:
    | { readonly position: Position; readonly magnitude: number; readonly range?: ShakingEstimate['magnitude_range'] }
    | undefined;
  /** Footprints from `predictFootprints`. If omitted, as in drills, rings are computed for a point source at `source`. */
  readonly predicted?: readonly ShakingFootprint[] | undefined;
  /** Number of nearby sites whose measured intensity is accepted, however far it exceeds the prediction. */
  readonly quorum?: number | undefined;
  /** One measurement per independent site. */
  readonly measured: readonly MeasuredIntensity[];
  readonly sWaveMS: number;
  /** Replaces the epicentre as the anchor of a first estimate. */
  readonly near?: Position | undefined;
}

/** Bounds the size of an alert. Above this count, footprints are merged into larger ones that cover them. */
const MAX_WARNED = 24;
/** Slack when footprints are merged, for the error of interpolating between rings. */
const MERGE_MARGIN = 1.02;

const roundMagnitude = (magnitude: number): number => Math.round(magnitude * 10) / 10;

/** @param before the alert's previous version, whose warned area is retained */
export function estimateShaking(
  { source, predicted = [], measured, quorum = Infinity, sWaveMS, near }: ShakingInput,
  before: ShakingEstimate | undefined,
): ShakingEstimate {
  const magnitude = source && roundMagnitude(source.magnitude);
  const range = source?.range && { low: roundMagnitude(source.range.low), high: roundMagnitude(source.range.high) };
  const footprint =
    source &&
    (predicted[0] ?? { ...coarsenEpicentre(source.position), rings: intensityRingsForMagnitude(magnitude ?? 0) });
  const modelled = footprint === undefined ? [] : [footprint, ...predicted.slice(1)];
  const sites = [...modelled.slice(1), ...measuredFootprints(measured, modelled, quorum)];
  const estimate = {
    ...(footprint && { magnitude, source: footprint }),
    ...(range && { magnitude_range: range }),
    sites,
  };
  const [first] = expectedFootprints(estimate);
  const anchor =
    before?.anchor ?? (near && coarsenDevicePosition(near)) ?? (first && { lat: first.lat, lon: first.lon });
  const warned = extendWarnedArea(before?.warned ?? [], expectedFootprints(estimate));
  return { ...estimate, warned, s_wave_m_s: sWaveMS, ...(anchor && { anchor }) };
}

export function peakIntensity(footprints: readonly ShakingFootprint[]): number {
  return Math.max(0, ...footprints.map(({ rings }) => rings[0]?.intensity ?? 0));
}

/** Distance from a point to the farthest warned place; 0 if none is warned. */
export function maxWarnedDistanceM({ warned }: ShakingEstimate, from: Position): number {
  const reachM = (footprint: ShakingFootprint): number => {
    const radiusM = intensityClassRadiusM(footprint, MIN_WARNING_INTENSITY);
    return radiusM === undefined ? 0 : distanceM(from, footprint) + radiusM;
  };
  return Math.max(0, ...warned.map(reachM));
}

/** The union of both lists, without footprints that others cover. Returns the same array if nothing was added. */
export function extendWarnedArea(warned: ShakingFootprint[], added: readonly ShakingFootprint[]): ShakingFootprint[] {
  let all = warned;
  for (const footprint of added) {
    const rings = footprint.rings.filter(({ intensity }) => intensity >= MIN_WARNING_INTENSITY);
    const next = { ...footprint, rings };
    if (rings.length === 0 || all.some((known) => covers(known, next))) continue;
    all = [...all.filter((known) => !covers(next, known)), next];
  }
  while (all.length > MAX_WARNED) all = mergeClosest(all);
  return all;
}

/** Replaces the two footprints that are cheapest to merge by one that covers both. */
function mergeClosest(footprints: readonly ShakingFootprint[]): ShakingFootprint[] {
  const sizeM = ({ rings }: ShakingFootprint): number => rings.at(-1)?.radius_m ?? 0;
  let best: { readonly pair: readonly [ShakingFootprint, ShakingFootprint]; readonly costM: number } | undefined;
  for (const large of footprints) {
    for (const small of footprints) {
      if (small === large || sizeM(small) > sizeM(large)) continue;
      const isSameKind = Math.abs(large.rings.length - small.rings.length) <= 1;
      const costM = distanceM(large, small) + (isSameKind ? 0 : sizeM(large));
      if (best === undefined || costM < best.costM) best = { pair: [large, small], costM };
    }
  }
  if (best === undefined) return [...footprints];
  const [large, small] = best.pair;
  const apartM = distanceM(large, small);
  const all = [...large.rings, ...small.rings.map((ring) => ({ ...ring, radius_m: ring.radius_m + apartM }))];
  const peak = Math.max(...all.map(({ intensity }) => intensity));
  // A class without a ring of its own would be interpolated, and could shrink when this footprint is replaced.
  const classes = Array.from({ length: peak - MIN_WARNING_INTENSITY + 1 }, (_, index) => intensityClass(peak) - index);
  const levels = [...new Set([peak, ...classes])];
  const rings = levels.map((level) => {
    const radiiM = all.filter(({ intensity }) => intensity >= level).map(({ radius_m: radiusM }) => radiusM);
    return { intensity: level, radius_m: Math.ceil(Math.max(...radiiM) * MERGE_MARGIN) };
  });
  return [...footprints.filter((footprint) => footprint !== large && footprint !== small), { ...large, rings }];
}
