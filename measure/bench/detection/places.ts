import { InvalidArgumentError } from 'commander';
import { z } from 'zod';
import { distanceM, type Position } from '../../../core/geo/position.ts';

export const namedPlaceSchema = z.object({
  name: z.string().trim().min(1),
  lat: z.number().min(-90).max(90),
  lon: z.number().min(-180).max(180),
});
export type NamedPlace = z.infer<typeof namedPlaceSchema>;

const MEXICO_CITY: NamedPlace = { name: 'Mexico City', lat: 19.33, lon: -99.18 };
const DEFAULT_PLACE_WITHIN_M = 1_000_000;

export function collectPlaceOption(text: string, earlier: readonly NamedPlace[] = []): readonly NamedPlace[] {
  const [, name, lat, lon] = /^(.+)=\s*([-+\d.]+)\s*,\s*([-+\d.]+)\s*$/.exec(text) ?? [];
  const place = namedPlaceSchema.safeParse({ name, lat: Number(lat), lon: Number(lon) });
  if (!place.success) throw new InvalidArgumentError('Give a name, latitude and longitude: "Puebla=19.04,-98.2".');
  return [...earlier, place.data];
}

export function placesOrDefault(epicentre: Position, given: readonly NamedPlace[] | undefined): readonly NamedPlace[] {
  return given ?? (distanceM(epicentre, MEXICO_CITY) <= DEFAULT_PLACE_WITHIN_M ? [MEXICO_CITY] : []);
}
