/**
 * What an alert carries about its earlier versions, so that any one version gives the same warning as all of them.
 * Entries are only ever appended: removing one could raise a countdown that is already running.
 */
import { coarsenDevicePosition, coarsenEpicentre } from '../geo/coarsen.ts';
import { distanceM, type Position } from '../geo/position.ts';
import { warnedRadiusM, type ShakingEvidence, type WarningHistory } from '../seismology/shaking.ts';

const MAX_ORIGINS = 48;
/** Three times as many as any recorded earthquake has needed. */
export const MAX_REACHED = 96;
/** Until there is a magnitude, everybody this close is warned: about the intensity III radius of an M5.3. */
const UNKNOWN_SIZE_RADIUS_M = 100_000;
/** Origins are recorded at least this far apart, which makes the list last over ten minutes. */
const ORIGIN_SPACING = { minUs: 900_000, shareOfAge: 0.12 };
/** A magnitude that exceeds all earlier ones by this much is a growing rupture or a main shock, not noise. */
export const MAGNITUDE_JUMP = 0.5;
/** An estimate counts as still growing until its magnitude has not risen for this long. */
export const SETTLING_MS = 20_000;

export const EMPTY_HISTORY: WarningHistory = { origins: [], reached: [] };

/**
 * Adds one version to the history of those before it. Positions are coarsened, because the history is public.
 *
 * @param atUs when the version is published
 */
export function extendHistory(
  before: WarningHistory,
  { origin, shaking }: ShakingEvidence,
  position: Position | null,
  atUs: number,
): WarningHistory {
  const [origins, reached] = [[...before.origins], [...before.reached]];
  // The lists stay in order if the server's clock is set back.
  const at_us = Math.max(atUs, origins.at(-1)?.at_us ?? 0, reached.at(-1)?.at_us ?? 0);
  const magnitude = shaking?.magnitude;
  if (origin !== undefined && origins.length < MAX_ORIGINS && isOriginDue(before, at_us, magnitude)) {
    const { depth_m, time_us } = origin;
    origins.push({ at_us, ...coarsenEpicentre(origin), depth_m, time_us, ...(magnitude && { magnitude }) });
  }

  const centre = origin === undefined ? position && coarsenDevicePosition(position) : coarsenEpicentre(origin);
  const discs = [
    ...(magnitude === undefined && centre !== null ? [{ ...centre, radius_m: UNKNOWN_SIZE_RADIUS_M }] : []),
    ...(shaking?.warned ?? []).map((area) => ({ lat: area.lat, lon: area.lon, radius_m: warnedRadiusM(area) ?? 0 })),
  ];
  for (const disc of discs.sort((a, b) => b.radius_m - a.radius_m)) {
    const isCovered = reached.some((known) => distanceM(known, disc) + disc.radius_m <= known.radius_m);
    if (disc.radius_m > 0 && !isCovered && reached.length < MAX_REACHED) reached.push({ at_us, ...disc });
  }
  return { ...before, origins, reached };
}

function isOriginDue({ origins }: WarningHistory, atUs: number, magnitude = 0): boolean {
  const [first, last] = [origins[0], origins.at(-1)];
  if (first === undefined || last === undefined) return true;
  const spacingUs = Math.max(ORIGIN_SPACING.minUs, ORIGIN_SPACING.shareOfAge * (last.at_us - first.at_us));
  const highest = Math.max(...origins.map((each) => each.magnitude ?? 0));
  return atUs - last.at_us >= spacingUs || magnitude >= highest + MAGNITUDE_JUMP;
}
