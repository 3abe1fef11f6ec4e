import { distanceM, wrapLongitude, type Position } from '../../../core/geo/position.ts';
import { parseDegrees } from '../devices/device-form.ts';

export const LIMITS = { stations: 50, km: 500 };

export const isInReach = (town: Position, at: Position): boolean => distanceM(town, at) <= LIMITS.km * 1000;

export const formatPositions = (list: readonly Position[]): string =>
  list.map(({ lat, lon }) => `${lat.toFixed(3)}_${wrapLongitude(lon).toFixed(3)}`).join('*');

export function parsePosition(latText = '', lonText = ''): Position | undefined {
  const [lat, lon] = [parseDegrees(latText, 90), parseDegrees(lonText, 180)];
  return lat === undefined || lon === undefined ? undefined : { lat, lon };
}

/** `isCut` if the link has positions that are malformed or past the limits. */
export function readPlan(query: URLSearchParams, town: Position) {
  const parts = (name: string) => query.get(name)?.split('*') ?? [];
  const read = (name: string) =>
    parts(name)
      .flatMap((part) => parsePosition(...part.split('_')) ?? [])
      .filter((at) => isInReach(town, at));
  const [planned, [epicentre]] = [read('stations').slice(0, LIMITS.stations), read('epicentre')];
  const isCut = parts('stations').length > planned.length || (query.has('epicentre') && !epicentre);
  return { planned, epicentre, isCut, without: parts('without') };
}
